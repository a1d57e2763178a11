using System.Text;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Setup;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Machines.Joining;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Setup;

/// <summary>Single steps of the set-up, on a cluster that exists.</summary>
public sealed class ClusterSetupTests : IAsyncDisposable
{
    private readonly ScriptedServingHsm _site = new();

    public ClusterSetupTests()
    {
        _site.Hsm.On((AttachRequest asked) => new AttachReply(asked.Ticket is { Length: > 0 }));
        _site.Note((LoginRequest asked) => $"{(UserType)asked.UserType} {Encoding.UTF8.GetString(asked.Pin.Span)}", new LoginReply(new byte[1], 3600));
        _site.Note(
            (CreateUserRequest asked) => $"create {asked.Name} {(Role)asked.Role} {Encoding.UTF8.GetString(asked.Password.Span)}",
            new CreateUserReply()
        );
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task Missing_users_are_created_unless_a_finished_run_has_had_them()
    {
        _site.AddUser("ann", Role.Admin);
        await using var choices = new Choices(_site.Layout, _site) { CreatedUsers = ["ann", "ben", "web"] };
        var step = await PrepareAsync(choices, "create-users");

        Assert.False(await step.IsDone!(Cancel));
        await step.Run(Cancel);

        Assert.Equal("So admin:present admin; approve; create cy Admin new cy; approve; create shop CryptoUser new shop", _site.Calls);
        var lines = _site.Printed.Split('\n');
        Assert.Equal(4, lines.Length);
        Assert.Matches("^ben is not created.*`strongroom admin create`", lines[0]);
        Assert.Matches("^web is not created.*`strongroom app create`", lines[1]);
        Assert.Equal("created the admin cy", lines[2]);
    }

    [Fact]
    public async Task KMS_is_enrolled_once_and_with_approvals()
    {
        _site.Hsm.On((ListKmsServersRequest _) => new ListKmsServersReply([]));
        _site.Note((EnrolKmsServerRequest asked) => $"enrol {asked.Name}", new EnrolKmsServerReply());
        await using var choices = new Choices(_site.Layout, _site);
        var step = await PrepareAsync(choices, "enrol-kms");
        Assert.False(await step.IsDone!(Cancel));

        await step.Run(Cancel);

        Assert.True(await step.IsDone!(Cancel));
        Assert.Equal($"So admin:present admin; approve; enrol {new KmsFiles(_site.Layout).Require().Server}", _site.Calls);
        Assert.Equal($"the KMS makes its keys in {_site.Cluster.Cluster}", _site.Printed);
    }

    [Fact]
    public async Task KMS_is_not_enrolled_when_it_is_not_wanted()
    {
        await using var choices = new Choices(_site.Layout, _site, wantsKms: false);

        Assert.True(await (await PrepareAsync(choices, "enrol-kms")).IsDone!(Cancel));
    }

    [Fact]
    public async Task All_HSMs_after_the_first_are_started()
    {
        HsmRecord[] others = [_site.Folder.AddHsm(address: $"{_site.EndPoint.Address}"), _site.Folder.AddHsm(address: $"{_site.EndPoint.Address}")];
        await using var choices = new Choices(_site.Layout, _site);

        await (await PrepareAsync(choices, "start-others")).Run(Cancel);

        Assert.Equal($"start {others[0].Hsm}; start {others[1].Hsm}", _site.Calls);
    }

    [Fact]
    public async Task Activation_uses_the_stored_code_and_deletes_it_only_after_a_success()
    {
        var code = new ActivationCode(_site.Layout);
        Directory.CreateDirectory(_site.Layout.Customer);
        code.Save("the code");
        await using var choices = new Choices(_site.Layout, _site);
        var step = await PrepareAsync(choices, "activate");
        _site.Hsm.Refuse(Function.Activate, Ckr.PinIncorrect, "wrong code");
        await Assert.ThrowsAnyAsync<HsmRefusedException>(() => step.Run(Cancel));
        _site.Note(
            (ActivateRequest asked) => $"{Encoding.UTF8.GetString(asked.Code.Span)}: {Encoding.UTF8.GetString(asked.Password.Span)}",
            new ActivateReply()
        );

        await step.Run(Cancel);

        Assert.Equal(("the code: present admin", $"{_site.Cluster.Cluster} is active", false), (_site.Calls, _site.Printed, code.IsSaved));
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("the next command", "the next command")]
    public async Task Refused_creation_names_the_next_command_and_clears_the_passphrase(string again, string? remedy)
    {
        var passphrase = "secret"u8.ToArray();
        _site.Hsm.Refuse(Function.CreateCluster, Ckr.FunctionRejected, "not now");
        var setup = Create(new UnclaimedCluster(_site.Cluster, new(RootsOfTrust.InFile, "a", ""), again, passphrase));
        await setup.Procedure.Steps[0].Run(Cancel);

        var failure = await Record.ExceptionAsync(() => setup.Procedure.Steps.Last(step => step.Kind == StepKind.Change).Run(Cancel));

        Assert.Contains("not now", failure?.Message, StringComparison.Ordinal);
        Assert.Equal(remedy, (failure as RefusalException)?.Remedy);
        Assert.Equal(new byte[passphrase.Length], passphrase);
        Assert.Null(setup.Created);
        Assert.False(setup.Procedure.TakesLock); // The caller has the lock.
    }

    [Fact]
    public async Task Repeated_creation_refuses_options_that_contradict_the_first_HSM()
    {
        var setup = Create(new UnclaimedCluster(_site.Cluster, new(RootsOfTrust.InFile, "b", "") { Given = [("--zone", "b")] }));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => setup.Procedure.Steps[0].Run(Cancel));

        Assert.Contains("--zone b (earlier: a)", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Repeated_creation_refuses_a_FIPS_module_that_the_first_HSM_lacks()
    {
        var hsm = new NewHsm(RootsOfTrust.InFile, "a", "") { Options = ["--fips-module", "/fips.so"] };
        var setup = Create(new UnclaimedCluster(_site.Cluster, hsm));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => setup.Procedure.Steps[0].Run(Cancel));

        Assert.Contains("without this FIPS provider", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task First_HSM_is_certified_with_the_passphrase_of_the_identity_CAs()
    {
        var (roots, passphrase) = (_site.Folder.PathOf("roots"), QuickPassphrase.Create());
        new CeremonyRoots(roots).Create("Example", passphrase, _site.Time.GetUtcNow());
        var request = Applicant.ApplicationTo(_site.Cluster.Cluster).IdentityRequest;
        _site.Hsm.On((GetIdentityRequestsRequest _) => new GetIdentityRequestsReply(request));
        _site.Note((InstallIdentityRequest _) => "install", new InstallIdentityReply());
        var choices = new UnclaimedCluster(_site.Cluster, new(RootsOfTrust.InFile, "a", roots), "", passphrase);

        await (await PrepareAsync(choices, "certify")).Run(Cancel);

        Assert.Equal("install", _site.Calls);
    }

    [Theory]
    [InlineData(HsmRunState.Blank)]
    [InlineData(HsmRunState.Uninitialized)]
    public async Task Cluster_whose_activation_code_was_lost_is_replaced_with_a_new_HSM(HsmRunState state)
    {
        var folder = new CustomerFolder(_site.Layout);
        folder.MarkUnfinished(_site.Cluster);

        // The deletion would end the process that listens on the control socket, which runs the tests.
        _site.Hsm.On<GetCertificatesRequest, GetCertificatesReply>(_ =>
        {
            _site.Hsm.Stop();
            return new("", "", "", "", "", "");
        });
        await using var choices = new Choices(_site.Layout, _site) { State = state };
        var step = await PrepareAsync(choices, "start-hsm");
        var replacement = _site.Cluster with { Cluster = "cluster-replacement" };
        choices.Replacement = replacement;

        await step.Run(Cancel);

        var created = Assert.Single(DeploymentFile.Read(_site.Layout).Hsms);
        Assert.NotEqual(_site.Hsm.Name, created.Hsm);
        Assert.Equal((replacement.Cluster, replacement.Cluster), (created.Cluster, choices.Cluster.Cluster));
        Assert.Equal($"start {_site.Hsm.Name}; start {created.Hsm}", _site.Calls);
        Assert.False(folder.IsUnfinished(_site.Cluster));
        Assert.Contains($"ended while it created {_site.Cluster.Cluster}.", _site.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task First_admin_with_a_second_factor_is_refused_before_the_password_is_sent()
    {
        _site.AddUser("admin", Role.Admin, multiFactor: true);
        _site.Hsm.On((BeginMfaLoginRequest _) => new BeginMfaLoginReply(new byte[1]));
        await using var choices = new Choices(_site.Layout, _site);
        var step = await PrepareAsync(choices, "enrol-kms");

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => step.Run(Cancel));

        Assert.Equal(("admin has a second factor, so init can't log in.", ""), (refusal.Message, _site.Calls));
    }

    private ClusterSetup Create(SetupChoices choices) =>
        new(_site.Layout, choices, new(_site.Layout, new RecordedHsmCommands(), _site.Folder, _site.Time), _site.Folder, _site.Time);

    // Runs the step that finds the cluster, and returns a later one.
    private async Task<ProcedureStep> PrepareAsync(SetupChoices choices, string id)
    {
        var steps = Create(choices).Procedure.Steps;
        await steps[0].Run(Cancel);
        return steps.Single(step => step.Id == id);
    }

    private sealed class Choices(Layout layout, ScriptedServingHsm site, bool wantsKms = true) : CustomerChoices(layout)
    {
        public HsmRunState State { get; init; } = HsmRunState.Active;

        public DeployedCluster? Replacement { get; set; }

        public override string Command => "init";

        public override bool WantsKms => wantsKms;

        public override IEnumerable<(string Name, Role Role)> Users =>
            [("ann", Role.Admin), ("ben", Role.Admin), ("cy", Role.Admin), ("web", Role.CryptoUser), ("shop", Role.CryptoUser)];

        public override ProcedureStep[] LastSteps => [];

        public override Task<DeployedCluster> PrepareClusterAsync(CancellationToken cancel) => Task.FromResult(Replacement ?? site.Cluster);

        public override NewHsm ChooseHsm(DeployedCluster cluster, int index) => new(RootsOfTrust.InFile, "a", "");

        public override Task<HsmRunState> StartAsync(HsmProvisioner provisioner, HsmRecord hsm, CancellationToken cancel)
        {
            site.Note($"start {hsm.Hsm}");
            return Task.FromResult(State);
        }

        public override Task<(string Certificate, string Authority)> SignAsync(GetCertificatesReply certificates, CancellationToken cancel) =>
            throw new NotSupportedException();

        public override byte[] ChoosePassword(string user, Role role) => Encoding.UTF8.GetBytes($"present {user}");

        public override byte[] ChooseNewPassword(string user, Role role) => Encoding.UTF8.GetBytes($"new {user}");

        public override void CreateEndpoint() => throw new NotSupportedException();

        public override Task ApproveAsync(Func<Task> operation, CancellationToken cancel)
        {
            site.Note("approve");
            return operation();
        }
    }
}
