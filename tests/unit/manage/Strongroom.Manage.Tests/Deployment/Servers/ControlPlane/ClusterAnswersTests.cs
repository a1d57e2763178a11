using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Servers.ControlPlane;

public sealed class ClusterAnswersTests : IAsyncDisposable
{
    private readonly ScriptedMachine _machine = new();
    private readonly ControlPlaneClient _control;

    public ClusterAnswersTests()
    {
        var answers = new ControlAnswers();
        new ClusterAnswers(_machine.Layout, TimeProvider.System).AddTo(answers);
        _control = new(_machine.Layout, answers);
    }

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Theory]
    [InlineData("a", "file", "a", true)]
    [InlineData("b", "passphrase", null, false)]
    public void PlaceKms_names_a_zone_only_when_all_HSMs_share_it(string second, string root, string? zone, bool isForTests)
    {
        _machine.AddKms();
        HsmRecord[] hsms =
        [
            new(HsmId.New().Value, TestHsm.Cluster, "127.0.0.1", root, "a"),
            new(HsmId.New().Value, TestHsm.Cluster, "127.0.0.2", root, second),
        ];
        var own = new DeployedCluster(TestHsm.Cluster, "FIPS", default);
        DeployedCluster[] clusters = [new("cluster-zzzzzzzzzzz", "FIPS", default), own];
        DeploymentFile.Change(_machine.Layout, all => all with { Clusters = clusters, Hsms = hsms });
        Assert.Throws<RefusalException>(() => _control.Ask(ControlRequests.HasOtherMachines));

        Assert.Equal(new KmsPlace(null, null, isForTests, zone), _control.Ask(ControlRequests.PlaceKms));
        Assert.False(_control.Ask(ControlRequests.HasOtherMachines));
        Assert.Null(_control.Ask(ControlRequests.ListKmsServers));

        HsmPlace.Keep(Directory.CreateDirectory(_machine.Layout.Hsm(hsms[0].Id)).FullName, [new("hsm-zzzzzzzzzzz", "127.0.0.9", 2223, "c")]);
        Assert.True(_control.Ask(ControlRequests.HasOtherMachines));

        // The answers follow a KMS that was restored for another cluster.
        var kms = new KmsFiles(_machine.Layout);
        kms.Write(kms.Require() with { Cluster = clusters[0].Cluster });
        _control.Ask(ControlRequests.PlaceKms);
        Assert.False(_control.Ask(ControlRequests.HasOtherMachines));
    }

    [Fact]
    public void Unknown_cluster_and_account_have_nothing()
    {
        Assert.Null(_control.Ask(ControlRequests.DescribeCluster, TestHsm.Cluster));
        Assert.False(_control.Ask(ControlRequests.OwnsClusters, "111122223333"));
        Assert.Throws<RefusalException>(() => _control.Ask(ControlRequests.ReachCluster, TestHsm.Cluster));
    }

    [Theory]
    [InlineData("111122223333", false, true)]
    [InlineData("111122223333", true, false)]
    [InlineData("444455556666", false, false)]
    public void Cluster_of_the_API_is_inactive_without_HSMs_and_belongs_to_the_account_that_created_it(string account, bool isAdopted, bool owns)
    {
        var entry = new ClusterEntry(TestHsm.Cluster, "111122223333", "xx-west-1", "hsm2m.medium", "FIPS", default) { IsAdopted = isAdopted };
        new ApiRecordFile(_machine.Layout).Write(ApiRecord.Empty.With(entry));

        Assert.Equal(owns, _control.Ask(ControlRequests.OwnsClusters, account));
        Assert.True(_control.Ask(ControlRequests.DescribeCluster, TestHsm.Cluster) is { IsActive: false, Zones: [] });
    }

    [Fact]
    public void Shared_KMS_gets_its_own_store_the_file_of_the_members_and_the_gate()
    {
        var (layout, members, file) = (_machine.Layout, $"etcd://{TestHsm.RandomLoopback()}:2379", _machine["missing.pem"]);
        var (hsm, options) = (new HsmRecord(TestHsm.Hsm, TestHsm.Cluster, "127.0.0.1", "file", "a"), $"?ca={file}&cert={file}&key={file}");
        DeploymentFile.Change(layout, all => all with { Clusters = [new(TestHsm.Cluster, "FIPS", default)], Hsms = [hsm] });
        Directory.CreateDirectory(layout.Hsm(hsm.Id));
        File.WriteAllText(layout.HsmSettings(hsm.Id), $$"""{"store":"{{members}}/{{TestHsm.Cluster}}{{options}}"}""");
        _machine.AddKms();
        var kms = new KmsFiles(layout);
        using var gate = new KmsGate(layout, servers: 1);
        Assert.Equal(new KmsPlace(null, null, true, "a"), ControlOf(layout, gate).Ask(ControlRequests.PlaceKms));
        kms.Write(kms.Require() with { IsShared = true });
        var lent = Directory.CreateDirectory(new LentFiles(layout).Folder).FullName;

        var place = ControlOf(layout, gate).Ask(ControlRequests.PlaceKms);

        var membersFile = Path.Combine(layout.Hsm(hsm.Id), "etcd-members.json");
        Assert.Equal(new KmsPlace($"{members}/{TestHsm.Cluster}-kms{options}", membersFile, true, "a", layout.EtcdGateSocket), place);
        Assert.Equal(membersFile, File.ReadAllText(Assert.Single(Directory.GetFiles(lent, "*.source"))));
    }

    [Fact]
    public async Task Load_has_the_operations_and_the_uptime_of_each_HSM_that_answers()
    {
        await using var hsms = new ScriptedHsms();
        hsms.Add().Stop();
        var (busy, idle) = (hsms.Add(), hsms.Add());
        busy.Report = busy.Report with { UptimeSeconds = 9, Module = busy.Report.Module with { Operations = 7 } };

        var load = await ControlOf(hsms.Layout).AskAsync(ControlRequests.ReadLoad, TestContext.Current.CancellationToken);

        HsmLoad[] expected = [new(busy.Name, 7, 9), new(idle.Name, 0, 0)];
        Assert.Equal(expected, load);
    }

    [Fact]
    public async Task Servers_get_the_addresses_the_trust_and_the_client_certificate_of_a_cluster()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var site = new ScriptedServingHsm();
        var (control, cluster) = (ControlOf(site.Layout), site.Cluster.Cluster);

        var access = await control.AskAsync(ControlRequests.ReachCluster, cluster, cancel);

        Assert.Equal((cluster, $"{site.EndPoint}", ScriptedServingHsm.Key), (access.Cluster, Assert.Single(access.Hsms), access.KeySha256));
        Assert.Equal(ScriptedServingHsm.Authority.Trim(), access.TrustAnchor.Trim());
        Assert.Null(await control.AskAsync(ControlRequests.ReadClientCertificate, cluster, cancel));

        using var root = new TestAuthority("root");
        using var issuer = new TestAuthority("issuer", issuer: root);
        using var certificate = issuer.IssueServer(IPAddress.Loopback);
        using ECDsa key = certificate.GetECDsaPrivateKey()!;
        var chain = $"{certificate.ExportCertificatePem()}\n{issuer.Pem}";
        var (authority, both) = (site.Folder.PathOf("ca.crt"), site.Folder.PathOf("client.pem"));
        await File.WriteAllTextAsync(authority, access.TrustAnchor, cancel);
        await File.WriteAllTextAsync(both, $"{chain}{key.ExportPkcs8PrivateKeyPem()}\n", cancel);
        var entry = new ClientConfiguration.Cluster(cluster, "hsm1", authority, access.KeySha256, [new($"{site.EndPoint.Address}", site.EndPoint.Port)]);
        new ClientConfiguration([entry with { ClientCertPath = both, ClientKeyPath = both }], new(site.Folder.PathOf("log"), "info")).Write(site.Layout);

        var pem = await control.AskAsync(ControlRequests.ReadClientCertificate, cluster, cancel);

        using var read = X509Certificate2.CreateFromPem(pem, pem);
        Assert.Equal((certificate.Thumbprint, true), (read.Thumbprint, read.HasPrivateKey));
        var options = (access with { Hsms = ["127.0.0.1:1", "127.0.0.2:2"] }).ToOptions(control);
        Assert.Equal("CN=issuer", Assert.Single(options.ClientCertificate!.IntermediateCertificates).Subject);
        Assert.Equal("127.0.0.1:1 127.0.0.2:2", string.Join(' ', options.Hsms.Select(hsm => $"{hsm}")));
    }

    private static ControlPlaneClient ControlOf(Layout layout, KmsGate? gate = null)
    {
        var answers = new ControlAnswers();
        new ClusterAnswers(layout, new TestClock(), gate).AddTo(answers);
        return new(layout, answers);
    }
}
