using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup;
using Strongroom.Deployment.Setup.Init;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Machines.Joining;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Setup.Init;

public sealed class ProductionSetupTests : IDisposable
{
    private static readonly InitAnswers Usual = new()
    {
        Mode = "NON_FIPS",
        RootOfTrust = "passphrase",
        Ceremony = "/roots",
        Hsms = ["local", "127.0.0.2"],
        Applications = [],
        Kms = "local",
        Backups = "none",
    };

    private readonly MachineFolder _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData("a", "127.0.0.1", "127.0.0.1", "FIPS", null, null, true)]
    [InlineData("a", "local", "127.0.0.1", "FIPS", null, null, false)]
    [InlineData("a", "127.0.0.1", "local", "FIPS", null, null, false)]
    [InlineData(null, "local", "local", "NON_FIPS", "none", null, true)]
    [InlineData(null, "local", "local", "FIPS", "/fips.so", "/cnf", true)]
    [InlineData(null, "local", "local", "NON_FIPS", "/fips.so", "/cnf", false)]
    [InlineData(null, "local", "local", "FIPS", "none", "/cnf", false)]
    public async Task Answers_are_refused_when_they_contradict_each_other(
        string? machine,
        string hsm,
        string kms,
        string mode,
        string? fips,
        string? config,
        bool isValid
    )
    {
        await using var setup = Create(Usual with { Machine = machine, Hsms = [hsm], Kms = kms, Mode = mode, FipsModule = fips, FipsConfig = config });

        var failure = await Record.ExceptionAsync(() => setup.FirstSteps[0].Run(TestContext.Current.CancellationToken));

        Assert.Equal(isValid ? null : typeof(RefusalException), failure?.GetType());
    }

    [Fact]
    public async Task Only_the_first_hsm_gets_the_options_and_each_gets_its_address()
    {
        await using var setup = Create(
            Usual with
            {
                ShareSet = "/set",
                Tpm = "tpm",
                ExternalKey = "key",
                ExternalKeyEnv = "none",
                FipsModule = "/fips.so",
                FipsConfig = "/cnf",
            }
        );

        var (first, second) = (setup.ChooseHsm(_machine.Cluster, 0), setup.ChooseHsm(_machine.Cluster, 1));

        Assert.Equal("--share-set /set --tpm tpm --external-key key --fips-module /fips.so --fips-config /cnf", string.Join(' ', first.Options));
        Assert.Null(first.Address);
        Assert.Empty(second.Options);
        Assert.Equal("127.0.0.2", second.Address?.ToString());
        Assert.Equal("passphrase", second.RootOfTrust);
        Assert.Equal(second.Address, setup.ChooseHsm(_machine.Cluster, 2).Address);
    }

    [Fact]
    public async Task Interrupted_run_continues_only_with_answers_that_it_can_still_apply()
    {
        var (journal, endpoint, kms) = (new Journal(_machine.Layout), new EndpointFiles(_machine.Layout), new KmsFiles(_machine.Layout));
        _machine.AddHsm(root: "passphrase", json: """{"address":"127.0.0.1"}""");
        _machine.AddHsm(address: "127.0.0.2", root: "passphrase");
        endpoint.CreateFolder();
        endpoint.Write(new(1, "127.0.0.1", 2226, "xx-west-1", PlainHttp: false) { Names = "first.test,kms.test" });
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new(1, MachineFolder.ClusterName, "kms"));
        new RegionFiles(_machine.Layout).Replace("xx-west-1", new(1, "/backups"), "00");
        journal.Change("init", "", _ => new("init", "", [], "create the users"));
        var same = Usual with { Backups = "/backups" };
        (InitAnswers Answers, string? Conflict)[] cases =
        [
            (same, null),
            (same with { Hsms = ["local", "local", "127.0.0.9"], Kms = "127.0.0.1", Name = "KMS.test", ExternalKeyEnv = "none" }, null),
            (same with { Mode = "FIPS" }, "--mode FIPS (earlier: NON_FIPS)"),
            (same with { Machine = "m" }, "--machine m (earlier: none)"),
            (same with { RootOfTrust = "file" }, "--root-of-trust file (earlier: passphrase)"),
            (same with { Tpm = "tpm" }, "--tpm tpm (earlier: none)"),
            (same with { Hsms = ["127.0.0.3", "127.0.0.2"] }, "--address 127.0.0.3 (earlier: 127.0.0.1)"),
            (
                same with
                {
                    Etcd = new(["127.0.0.1:1"], "/ca", "/cert", "/key"),
                },
                "--etcd-endpoints 127.0.0.1:1 (earlier: none), --etcd-ca /ca (earlier: none), --etcd-cert /cert (earlier: none), --etcd-key /key"
            ),
            (same with { Hsms = ["local"] }, "\"hsms\" (earlier: 127.0.0.1, 127.0.0.2)"),
            (same with { Hsms = ["local", "127.0.0.3"] }, "\"hsms\" (earlier: 127.0.0.1, 127.0.0.2)"),
            (same with { Kms = "none" }, "\"kms\" (the KMS exists)"),
            (same with { Kms = "127.0.0.9" }, "\"kms\" (earlier: 127.0.0.1)"),
            (same with { Name = "other.test" }, "\"name\" (earlier: first.test,kms.test)"),
            (Usual, "\"backups\" (earlier: /backups)"),
        ];

        foreach (var (answers, conflict) in cases)
        {
            await using var setup = Create(answers);
            var failure = await Record.ExceptionAsync(() => setup.PrepareClusterAsync(Cancel));
            Assert.Contains(conflict ?? "accepted", failure?.Message ?? "accepted");
            if (failure is RefusalException refusal)
            {
                Assert.Contains($"or in {InitAnswers.FileOf(_machine.Layout)}. To begin again", refusal.Remedy);
            }
        }

        endpoint.Write(endpoint.Read()! with { Address = "192.0.2.1" });
        await using var local = Create(same);
        var moved = await Assert.ThrowsAsync<RefusalException>(() => local.PrepareClusterAsync(Cancel));
        Assert.Contains("\"kms\" (earlier: 192.0.2.1)", moved.Message);

        journal.End("init", "");
        await using var finished = Create(Usual with { Mode = "FIPS" });
        Assert.Equal(_machine.Cluster, await finished.PrepareClusterAsync(Cancel));
    }

    [Fact]
    public async Task New_cluster_has_the_mode_and_the_etcd_of_the_answers()
    {
        var answers = Usual with { Mode = "FIPS", Etcd = new(["127.0.0.1:1"], "/ca", "/cert", "/key") };
        await using var setup = Create(answers);

        var cluster = await setup.PrepareClusterAsync(Cancel);

        var hsm = setup.ChooseHsm(cluster, 0);
        Assert.Equal($"FIPS a /roots {answers.Etcd!.StoreOf(cluster.Id)}", $"{cluster.Mode} {hsm.Zone} {hsm.Ceremony} {hsm.Store}");
    }

    [Theory]
    [InlineData("none", " ")]
    [InlineData("127.0.0.1", "127.0.0.1 kms.test")]
    public async Task Endpoint_has_the_address_and_the_name_of_the_answers(string kms, string expected)
    {
        await using var setup = Create(Usual with { Kms = kms, Name = "kms.test" });

        setup.CreateEndpoint();

        var endpoint = new EndpointFiles(_machine.Layout).Read();
        Assert.Equal(expected, $"{endpoint?.Address} {endpoint?.Names}");
    }

    [Fact]
    public async Task Ca_elsewhere_gets_the_request_and_its_two_certificates_are_used()
    {
        await using var setup = Create(Usual with { Ca = "elsewhere" });
        var (folder, shown) = (new CustomerFolder(_machine.Layout), new GetCertificatesReply("request", "", "", "", "", ""));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => setup.SignAsync(shown, Cancel));
        await File.WriteAllTextAsync(folder.SignedFile, "signed", Cancel);
        await File.WriteAllTextAsync(folder.AuthorityFile, "authority", Cancel);

        Assert.StartsWith($"Copy the certificate to {folder.SignedFile}, and the CA's own certificate to {folder.AuthorityFile}.", refusal.Remedy);
        Assert.EndsWith($" init --dir {_machine.Layout.Root}", refusal.Remedy);
        Assert.Equal("request", await File.ReadAllTextAsync(folder.RequestFile, Cancel));
        Assert.Equal(("signed", "authority"), await setup.SignAsync(shown, Cancel));
    }

    [Fact]
    public async Task Secrets_are_asked_once_and_cleared_and_the_new_cas_name_the_organisation()
    {
        var answers = Usual with
        {
            Organisation = "Example",
            Ceremony = _machine.PathOf("roots"),
            Ca = _machine.PathOf("ca"),
            CeremonyPassphraseFile = "of-roots",
            PasswordFiles = new() { ["alice"] = "of-alice" },
        };
        List<string> asked = [];
        var password = "password"u8.ToArray();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=cluster", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();

        await using (var setup = new ProductionSetup(_machine.Layout, new RecordedHsmCommands(), _machine, new TestClock(), answers, Ask))
        {
            await setup.FirstSteps[1].Run(Cancel);
            Assert.True(await setup.FirstSteps[1].IsDone!(Cancel));
            var (certificate, authority) = await setup.SignAsync(new(request, "", "", "", "", ""), Cancel);

            using var issued = X509Certificate2.CreateFromPem(certificate);
            using var root = X509Certificate2.CreateFromPem(await File.ReadAllTextAsync(_machine.PathOf("roots/owner-root.crt"), Cancel));
            Assert.Equal(("CN=cluster", "CN=Example HSM CA"), (issued.Subject, issued.Issuer));
            Assert.Equal(await File.ReadAllTextAsync(_machine.PathOf("ca/customerCA.crt"), Cancel), authority);
            Assert.Contains("O=Example", root.Subject);
            Assert.Same(password, setup.ChoosePassword("alice", Role.Admin));
            Assert.Same(password, setup.ChoosePassword("alice", Role.Admin));
        }

        Assert.Equal("of-roots True, of-alice True", string.Join(", ", asked));
        Assert.Equal(new byte[password.Length], password);

        // An empty passphrase is not hashed.
        byte[][] Ask(string? file, string prompt, bool isNew)
        {
            asked.Add($"{file} {isNew}");
            return [file == "of-alice" ? password : []];
        }
    }

    [Fact]
    public async Task Users_are_the_further_admins_and_the_applications()
    {
        await using var setup = Create(Usual with { Admins = ["ann", "admin"], Applications = ["shop"] });

        Assert.Equal("ann Admin, shop CryptoUser", string.Join(", ", setup.Users.Select(user => $"{user.Name} {user.Role}")));
        Assert.Equal("created the admin ann", setup.DescribeUser("ann", Role.Admin));
        Assert.EndsWith($" shop; {new Applications(_machine.Layout).EnvironmentFileOf("shop")} has its PIN", setup.DescribeUser("shop", Role.CryptoUser));
    }

    [Fact]
    public async Task Identity_CAs_are_not_created_again_when_they_were_moved_away_after_the_first_HSM()
    {
        await using var setup = Create(Usual with { Ceremony = _machine.PathOf("roots") });
        Assert.False(await setup.FirstSteps[1].IsDone!(Cancel));

        _machine.AddHsm();

        Assert.True(await setup.FirstSteps[1].IsDone!(Cancel));
    }

    [Fact]
    public async Task Approvals_are_done_only_when_all_services_need_them_and_this_run_has_not_logged_in()
    {
        await using var site = new ScriptedServingHsm();
        await using var setup = CreateAt(site, Usual);
        var isDone = setup.LastSteps.Single(step => step.Id == "require-approvals").IsDone!;
        GetQuorumSettingsReply[] quorums = [new(1, 2, 2, 0, 0), new(2, 1, 2, 0, 0), new(2, 2, 3, 0, 0), new(2, 2, 2, 0, 0)];
        foreach (var quorum in quorums)
        {
            site.Hsm.On((GetQuorumSettingsRequest _) => quorum);
            Assert.Equal(quorum == quorums[^1], await isDone(Cancel));
        }

        await setup.AsAdminAsync(Cancel);

        Assert.False(await isDone(Cancel));
    }

    [Theory]
    [InlineData(false, "", "the setting wrap-with-trusted is on")]
    [InlineData(true, "admin:password; approve-rights=on", "the setting wrap-with-trusted is on\nthe setting approve-rights is on")]
    public async Task Protection_logs_in_only_for_wanted_settings_that_are_off(bool approveRights, string calls, string printed)
    {
        await using var site = new ScriptedServingHsm();
        await using var setup = CreateAt(site, Usual with { WrapWithTrusted = true, ApproveRights = approveRights });

        await setup.LastSteps.Single(step => step.Id == "protect").Run(Cancel);

        Assert.Equal((calls, printed), (site.Calls, site.Printed));
    }

    [Fact]
    public async Task Protection_refuses_a_FIPS_module_that_the_cluster_does_not_require()
    {
        await using var site = new ScriptedServingHsm();
        await using var setup = CreateAt(site, Usual with { FipsModule = "/fips.so" });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => setup.LastSteps.Single(step => step.Id == "protect").Run(Cancel));

        Assert.Equal($"The answers name a FIPS module, but {site.Cluster.Cluster} does not require one.", refusal.Message);
    }

    [Theory]
    [InlineData(true, false, false, "wrap-with-trusted")]
    [InlineData(false, false, true, "named-approvals")]
    [InlineData(true, true, true, "wrap-with-trusted approve-rights named-approvals")]
    public async Task Each_answer_turns_its_own_protection_on(bool wrap, bool rights, bool named, string settings)
    {
        await using var site = new ScriptedServingHsm();
        await using var setup = CreateAt(site, Usual with { WrapWithTrusted = wrap, ApproveRights = rights, NamedApprovals = named, FipsModule = "/fips.so" });
        site.Hsm.On((GetClusterHealthRequest _) => new GetClusterHealthReply(false, [], [new WireSetting("require-fips-provider", "on")], 0, 0));

        await setup.LastSteps.Single(step => step.Id == "protect").Run(Cancel);

        Assert.Equal($"admin:password; {string.Join(' ', settings.Split(' ').Select(name => $"{name}=on"))}", site.Calls);
        Assert.Equal(settings.Split(' ').Select(name => $"the setting {name} is on"), site.Printed.Split('\n'));
    }

    [Fact]
    public async Task Repository_is_set_once_and_its_key_is_beside_the_identity_CAs()
    {
        var store = Directory.CreateDirectory(_machine.PathOf("backups")).FullName;
        await using var setup = Create(Usual with { Backups = store, Ceremony = _machine.PathOf("roots") });

        await setup.FirstSteps[2].Run(Cancel);
        await setup.FirstSteps[2].Run(Cancel);

        var regions = new RegionFiles(_machine.Layout);
        var key = await File.ReadAllTextAsync(_machine.PathOf("backups.key"), Cancel);
        Assert.Equal(Convert.FromHexString(key.Trim()), regions.ReadKey(regions.HomeRegion));
        Assert.Equal($"daily backups will go to {store}", Assert.Single(_machine.Reports).Text);
    }

    [Fact]
    public async Task All_CAs_are_encrypted_and_a_later_run_reads_their_passphrase()
    {
        var answers = Usual with
        {
            Organisation = "Example",
            Ceremony = _machine.PathOf("roots"),
            Ca = _machine.PathOf("ca"),
            CeremonyPassphraseFile = "of-roots",
        };
        var (commands, asked) = (new RecordedHsmCommands(), new List<string>());
        List<byte[]> passphrases = [];
        await using var first = new ProductionSetup(_machine.Layout, commands, _machine, new TestClock(), answers, Ask);
        await using var later = new ProductionSetup(_machine.Layout, commands, _machine, new TestClock(), answers, Ask);
        var request = Applicant.SigningRequestOn(ECCurve.NamedCurves.nistP256);

        await first.FirstSteps[1].Run(Cancel);
        await later.SignAsync(new(request, "", "", "", "", ""), Cancel);

        Assert.Equal("of-roots True, of-roots False", string.Join(", ", asked));
        Assert.Contains("BEGIN ENCRYPTED", await File.ReadAllTextAsync(_machine.PathOf("ca/customerCA.key"), Cancel));
        await later.DisposeAsync();
        Assert.Equal(new byte[passphrases[1].Length], passphrases[1]);

        byte[][] Ask(string? file, string prompt, bool isNew)
        {
            asked.Add($"{file} {isNew}");
            passphrases.Add(QuickPassphrase.Create());
            return [passphrases[^1]];
        }
    }

    [Fact]
    public async Task Updated_FIPS_module_of_the_first_hsm_is_not_compared_with_the_saved_answers()
    {
        _machine.AddHsm(json: """{"fips":{"module":"/updated.so","config":"/cnf"}}""");
        await using var setup = Create(Usual with { FipsModule = "/fips.so", FipsConfig = "/cnf" });

        Assert.Empty(setup.ChooseHsm(_machine.Cluster, 0).Options);
    }

    [Fact]
    public async Task Set_up_of_two_hsms_fails_while_one_lacks_the_keys_of_the_KMS()
    {
        await using var hsms = new SupervisedHsms();
        hsms.Add();
        var second = hsms.Add();
        second.Report = second.Report with { Module = new() { LacksKmsKeys = true } };
        var (layout, commands) = (hsms.Layout, new RecordedHsmCommands());
        await using var choices = new ProductionSetup(layout, commands, _machine, hsms.Time, Usual, null!);
        var setup = new ClusterSetup(layout, choices, new(layout, commands, _machine, hsms.Time), _machine, hsms.Time);
        await setup.Procedure.Steps.Single(step => step.Name == "prepare the store").Run(Cancel);
        var last = setup.Procedure.Steps.Single(step => step.Id == "await-kms-keys");
        Assert.False(await last.IsDone!(Cancel));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => last.Run(Cancel));

        Assert.StartsWith($"{second.Name} can't replace the other HSMs", refusal.Message);
    }

    [Fact]
    public async Task Set_up_continues_with_an_hsm_that_has_not_joined_and_names_its_command_for_a_sealed_one()
    {
        await using var hsms = new SupervisedHsms();
        hsms.Add(root: "passphrase");
        var second = hsms.Add(root: "passphrase");
        var (layout, commands) = (hsms.Layout, new RecordedHsmCommands());
        await using var choices = new ProductionSetup(layout, commands, _machine, hsms.Time, Usual, null!);
        var setup = new ClusterSetup(layout, choices, new(layout, commands, _machine, hsms.Time), _machine, hsms.Time);
        var steps = setup.Procedure.Steps;
        await steps.Single(step => step.Name == "prepare the store").Run(Cancel);
        var hasAllHsms = steps.Single(step => step.Id == "add-hsms").IsDone!;
        Assert.True(await hasAllHsms(Cancel));

        File.Delete(Path.Combine(layout.Hsm(second.Deployed.Id), "cluster.sealed"));
        second.Enter(HsmState.Sealed);

        Assert.False(await hasAllHsms(Cancel));
        var start = steps.Single(step => step.Id == "start-others");
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => start.Run(Cancel));
        Assert.EndsWith($" init --dir {layout.Root}", refusal.Remedy);
        Assert.True(setup.Procedure.TakesLock);
    }

    [Fact]
    public async Task Invalid_name_of_the_KMS_is_refused_by_the_first_step()
    {
        await using var setup = Create(Usual with { Name = "not a name" });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => setup.FirstSteps[0].Run(Cancel));

        Assert.StartsWith("'not a name' can't be the name of the KMS", refusal.Message);
    }

    [Fact]
    public async Task Mode_of_a_listed_cluster_is_compared_before_it_has_an_hsm()
    {
        _machine.Save(_machine.Cluster);
        await using var setup = Create(Usual with { Mode = "FIPS" });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => setup.PrepareClusterAsync(Cancel));

        Assert.Contains("--mode FIPS (earlier: NON_FIPS)", refusal.Message);
    }

    [Fact]
    public async Task Deleted_endpoint_is_not_created_again_when_the_KMS_exists()
    {
        SupervisedHsms.AddKms(_machine.Layout);
        await using var setup = Create(Usual);

        setup.CreateEndpoint();

        Assert.Null(new EndpointFiles(_machine.Layout).Read());
    }

    [Fact]
    public async Task Change_that_waits_for_approvals_is_repeated()
    {
        await using var site = new ScriptedServingHsm();
        await using var setup = CreateAt(site, Usual with { Admins = ["admin"] });
        var approved = new WirePendingRequest(2, "own", 100, "create dan", "", "", "", 2, false) with { Missing = 0 };
        site.Hsm.On((ListRequestsRequest _) => new ListRequestsReply([approved]));
        var cause = $"request 2 (code {OperationTexts.Code(approved.Acts)}) waits";
        var waiting = new HsmRefusedException("", Ckr.FunctionRejected, cause);
        var tries = 0;

        await setup.ApproveAsync(() => ++tries == 1 ? Task.FromException(waiting) : Task.CompletedTask, Cancel);

        Assert.Equal((2, "admin:password"), (tries, site.Calls));
    }

    [Fact]
    public async Task Files_of_clients_get_the_present_hsms_and_no_access_key_without_a_KMS()
    {
        await using var site = new ScriptedServingHsm();
        await using var setup = CreateAt(site, Usual with { Kms = "none", Applications = ["shop"] });
        var (folder, applications) = (new ClientFolder(site.Layout), new Applications(site.Layout));
        var cluster = site.Cluster.Cluster;
        folder.Create();
        ClientConfiguration.Cluster earlier = new(cluster, "hsm1", folder.AuthorityFile, "", [new("127.0.0.1", 2223)]);
        new ClientConfiguration([earlier], new("log", "info")).Write(site.Layout);
        applications.CreatePassword("shop");

        await setup.LastSteps.Single(step => step.Id == "client-files").Run(Cancel);

        var hsms = ClientConfiguration.FindEntry(site.Layout, cluster)!["hsms"]!;
        Assert.Equal($"{site.EndPoint.Address}", (string?)hsms[0]!["address"]);
        Assert.True(applications.LacksAccessKey("shop"));
        Assert.True(File.Exists(applications.BundleFileOf("shop")));
    }

    private static ProductionSetup CreateAt(ScriptedServingHsm site, InitAnswers answers)
    {
        WireSetting[] settings = [new("wrap-with-trusted", "on"), new("approve-rights", "off"), new("require-fips-provider", "off")];
        site.Hsm.On((GetClusterHealthRequest _) => new GetClusterHealthReply(false, [], settings, 0, 0));
        site.Hsm.On((AttachRequest asked) => new AttachReply(asked.Ticket is { Length: > 0 }));
        site.Note((LoginRequest asked) => Encoding.UTF8.GetString(asked.Pin.Span), new LoginReply(new byte[1], 3600));
        site.Note((ChangeSettingsRequest asked) => string.Join(' ', asked.Settings.Select(one => $"{one.Name}={one.Value}")), new ChangeSettingsReply());
        return new(site.Layout, new RecordedHsmCommands(), site.Folder, new TestClock(), answers, (_, _, _) => ["password"u8.ToArray()])
        {
            Cluster = site.Cluster,
        };
    }

    private ProductionSetup Create(InitAnswers answers) =>
        new(_machine.Layout, new RecordedHsmCommands(), _machine, new TestClock(), answers, (_, _, _) => throw new NotSupportedException());
}
