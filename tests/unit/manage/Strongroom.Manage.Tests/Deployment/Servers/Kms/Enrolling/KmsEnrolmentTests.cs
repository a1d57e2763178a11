using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Servers.Kms.Enrolling;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms.Enrolling;

public sealed class KmsEnrolmentTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, "has no endpoint")]
    [InlineData(true, "already has a KMS")]
    public async Task Run_refuses_before_a_login_without_an_endpoint_or_with_a_KMS_in_another_cluster(bool hasKms, string reason)
    {
        const string Other = "cluster-zzzzzzzzzzz";
        await using var machine = new ScriptedMachine();
        DeploymentFile.Change(machine.Layout, all => all with { Clusters = [new(TestHsm.Cluster, "FIPS", default), new(Other, "FIPS", default)] });
        if (hasKms)
        {
            machine.AddKms();
        }

        var enrolment = new KmsEnrolment(machine.Layout, () => throw new InvalidOperationException(), (_, _, run) => run(), machine, TimeProvider.System);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => enrolment.RunAsync(Other, TestContext.Current.CancellationToken));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_enrols_the_approved_identity_and_starts_the_KMS()
    {
        await using var kms = new EnrollingKms();
        kms.Machine.AddEndpoint();
        var other = new DeployedCluster("cluster-zzzzzzzzzzz", "FIPS", default);
        DeploymentFile.Change(kms.Machine.Layout, all => all with { Clusters = [other, .. all.Clusters] });

        await kms.RunInAsync(TestHsm.Cluster);

        var name = KmsFiles.NameOf(kms.Files.PrepareIdentity());
        Assert.Equal($"approve EnrolKmsServer {name}; enrol {name}", kms.Site.Calls);
        Assert.Equal(kms.ApprovedKey, Assert.Single(kms.Enrolled).PublicKey.ToArray());
        Assert.True(kms.Files.IsServerEnrolledIn(kms.Enrolled));
        Assert.Equal(new KmsRecord(KmsRecord.CurrentFormat, TestHsm.Cluster, name), kms.Files.Read());
        Assert.Equal((1, false), (kms.Machine.Reloads, kms.Machine.Files.Read()!.AwaitsCertificate));
        Assert.Equal(
            $"the KMS makes its keys in {TestHsm.Cluster}, whose admins know it as {name}\nNext:\n. {kms.Machine.Layout.EnvironmentFile}\naws kms create-key\n",
            kms.Machine.Printed
        );
    }

    [Theory]
    [InlineData(true, 2, 0L, "Accounts, users, services and the endpoints' CA")]
    [InlineData(false, 1, 35L, "The KMS does not serve yet.")]
    public async Task Server_of_a_shared_KMS_is_named_after_its_HSM_and_waits_for_the_others(bool arrives, int reloads, long seconds, string line)
    {
        await using var kms = new EnrollingKms();
        var (layout, endpoint) = (kms.Machine.Layout, kms.Machine.Files);
        var hsm = new HsmRecord(TestHsm.Hsm, TestHsm.Cluster, $"{kms.Site.EndPoint.Address}", "file", "a");
        kms.Machine.AddEndpoint();
        endpoint.Records.Change(all => Setting.Write(all, Setting.EndpointOrigins, "https://a.example"));
        Directory.CreateDirectory(layout.Hsm(hsm.Id));
        await File.WriteAllTextAsync(layout.HsmSettings(hsm.Id), $$"""{"store":"etcd://{{kms.Site.EndPoint}}/{{TestHsm.Cluster}}?a=b"}""", Cancel);
        DeploymentFile.Change(layout, all => all with { Hsms = [hsm] });
        if (arrives)
        {
            kms.Site.Meanwhile = () => endpoint.Write(endpoint.Read()! with { AwaitsCertificate = false });
        }

        await kms.RunAsync();

        Assert.Equal(($"{KmsFiles.NameOf(kms.ApprovedKey)}.{TestHsm.Hsm}", true), (kms.Files.Require().Server, kms.Files.Require().IsShared));
        Assert.Equal((reloads, seconds), (kms.Machine.Reloads, kms.Time.GetTimestamp()));
        Assert.Equal(arrives ? "https://a.example" : null, endpoint.Read()!.Origins);
        Assert.StartsWith(line, kms.Machine.Printed.Split('\n')[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Create_keeps_the_name_of_an_interrupted_run_and_enrols_only_once()
    {
        await using var kms = new EnrollingKms();
        var cluster = new DeployedCluster(TestHsm.Cluster, "FIPS", default);
        kms.Enrolled.AddRange([new("kms-other", new byte[] { 1 }), new("kms-earlier", kms.Files.PrepareIdentity())]);

        var created = await kms.Files.CreateAsync(cluster, kms.Site.Admin, Cancel);

        Assert.Equal(created, await kms.Files.CreateAsync(cluster, kms.Site.Admin, Cancel));
        Assert.Equal(("kms-earlier", "enrol kms-earlier"), (created.Server, kms.Site.Calls));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Withdrawn_server_gets_a_new_identity_and_keeps_its_settings_and_its_keys_are_checked(bool hasOthers)
    {
        await using var kms = new EnrollingKms();
        var first = kms.AddWithdrawn();
        kms.Machine.AnswerKms = _ => ScriptedMachine.Healthy with { Unusable = ["a key"] };
        if (hasOthers)
        {
            kms.Enrolled.Add(new("kms-b", new byte[] { 1 }));
        }
        else
        {
            kms.Epochs.Add(new(1, 1, 0, ""));
        }

        var checkedKeys = await Assert.ThrowsAsync<RefusalException>(kms.RunAsync);

        var name = KmsFiles.NameOf(kms.ApprovedKey);
        var others = hasOthers ? "Also enrolled: kms-b. If one of these is an earlier identity of this server, withdraw it.\n" : "";
        Assert.Equal(Problem.KmsKeysMissing, checkedKeys.Problem);
        Assert.Equal($"approve EnrolKmsServer {name}; enrol {name}", kms.Site.Calls);
        Assert.Equal($"The admins of {TestHsm.Cluster} now know this server as {name}.\n{others}", kms.Machine.Printed);
        Assert.Equal(new KmsRecord(KmsRecord.CurrentFormat, TestHsm.Cluster, name) { TrailDays = 9 }, kms.Files.Read());
        Assert.Equal((false, true), (kms.Files.IsServerEnrolledIn([first]), kms.Files.IsServerEnrolledIn(kms.Enrolled)));
    }

    [Fact]
    public async Task Identity_stays_when_the_store_is_too_old_or_the_server_is_enrolled_or_gets_enrolled_meanwhile()
    {
        await using var kms = new EnrollingKms();
        var own = kms.AddWithdrawn();

        var tooOld = await Assert.ThrowsAsync<RefusalException>(kms.RunAsync);
        kms.Epochs.Add(new(1, 1, 0, ""));
        kms.Site.Meanwhile = () => kms.Enrolled.Add(own);
        var meanwhile = await Assert.ThrowsAsync<RefusalException>(kms.RunAsync);
        var enrolled = await Assert.ThrowsAsync<RefusalException>(kms.RunAsync);

        Assert.StartsWith($"The store of {TestHsm.Cluster} is from before this KMS", tooOld.Message, StringComparison.Ordinal);
        Assert.Contains($"move {kms.Files.Folder} away", tooOld.Remedy, StringComparison.Ordinal);
        Assert.Equal(OwnCommand.In(kms.Machine.Layout, "kms rotate"), enrolled.Remedy);
        Assert.Equal(enrolled.Message, meanwhile.Message);
        Assert.Equal($"approve EnrolKmsServer {KmsFiles.NameOf(kms.ApprovedKey)}", kms.Site.Calls);
        Assert.True(kms.Files.IsServerEnrolledIn([own]));
    }

    [Fact]
    public async Task Identity_is_locked_while_it_is_replaced_but_not_while_admins_sign_or_the_KMS_starts()
    {
        await using var kms = new EnrollingKms();
        kms.AddWithdrawn();
        List<string> locked = [];
        kms.Site.Meanwhile = () => Note("approve");
        kms.Site.Hsm.On<ListTokenEpochsRequest, ListTokenEpochsReply>(_ =>
        {
            Note("check");
            return new([new(1, 1, 0, "")]);
        });
        kms.Site.Hsm.On<EnrolKmsServerRequest, EnrolKmsServerReply>(_ =>
        {
            Note("enrol");
            return new();
        });
        kms.Machine.AnswerKms = _ =>
        {
            Note("start");
            return ScriptedMachine.Healthy with { Unusable = ["a key"] };
        };

        var checkedKeys = await Assert.ThrowsAsync<RefusalException>(kms.RunAsync);

        Assert.Equal(Problem.KmsKeysMissing, checkedKeys.Problem);
        Assert.Equal("check check enrol", string.Join(' ', locked));

        void Note(string step)
        {
            if (kms.Machine.IsIdentityLocked)
            {
                locked.Add(step);
            }
        }
    }

    /// <summary>A machine without a KMS, and a cluster that enrols every server.</summary>
    private sealed class EnrollingKms : IAsyncDisposable
    {
        public EnrollingKms()
        {
            DeploymentFile.Change(Machine.Layout, all => all with { Clusters = [new(TestHsm.Cluster, "FIPS", default)] });
            Site.Hsm.On((ListKmsServersRequest _) => new ListKmsServersReply([.. Enrolled]));
            Site.Hsm.On((ListTokenEpochsRequest _) => new ListTokenEpochsReply([.. Epochs]));
            Site.Hsm.On<EnrolKmsServerRequest, EnrolKmsServerReply>(asked =>
            {
                Site.Note($"enrol {asked.Name}");
                Enrolled.Add(new(asked.Name, asked.PublicKey.ToArray()));
                return new();
            });
        }

        public ScriptedMachine Machine { get; } = new();

        public ScriptedServingHsm Site { get; } = new();

        public HurriedTime Time { get; } = new();

        public List<WireKmsServer> Enrolled { get; } = [];

        public List<WireTokenEpoch> Epochs { get; } = [];

        public byte[] ApprovedKey { get; private set; } = [];

        public KmsFiles Files => new(Machine.Layout);

        /// <summary>Adds a KMS whose cluster is not the only one, and returns its server.</summary>
        public WireKmsServer AddWithdrawn()
        {
            DeploymentFile.Change(Machine.Layout, all => all with { Clusters = [new("cluster-zzzzzzzzzzz", "FIPS", default), .. all.Clusters] });
            Machine.AddKms(trailDays: 9);
            return new("kms-a", Files.PrepareIdentity());
        }

        public Task RunAsync() => RunInAsync(null);

        public Task RunInAsync(string? cluster) =>
            new KmsEnrolment(Machine.Layout, () => Task.FromResult(Site.Connect()), ApproveAsync, Machine, Time).RunAsync(cluster, Cancel);

        public async ValueTask DisposeAsync()
        {
            await Site.DisposeAsync();
            await Machine.DisposeAsync();
        }

        private Task ApproveAsync(HsmClient admin, ApprovedChange change, Func<Task> run)
        {
            ApprovedKey = change.Key.ToArray();
            return Site.ApproveAsync(change, run);
        }
    }
}
