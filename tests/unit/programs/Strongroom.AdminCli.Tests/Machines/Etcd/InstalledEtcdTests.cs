using System.Net;
using System.Net.Sockets;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.AdminCli.Tests.Machines.Etcd;

/// <summary>The steps that need an installed etcd. The one of these tests has the version 3.5.26.</summary>
public sealed class InstalledEtcdTests : IDisposable
{
    private static readonly DeployedCluster Cluster = new("cluster-abcdefghijk", "FIPS", default);
    private static readonly ManagedMember Member = new("a", "127.0.0.1", "own") { Peers = "a=https://127.0.0.1:2380" };

    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;

    public InstalledEtcdTests()
    {
        _layout = new(_folder["dir"]);
        _layout.Create();
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Etcd_of_one_machine_gets_three_members_with_their_own_addresses_and_certificates()
    {
        var earlier = Cluster with { Cluster = "cluster-zzzzzzzzzzz" };
        DeploymentFile.Change(_layout, earlier, _ => earlier);

        var created = OwnEtcd.Create(_layout, Cluster);

        var deployment = DeploymentFile.Read(_layout);
        var etcd = Assert.Single(OwnEtcd.Of(_layout, deployment));
        var files = new OwnEtcdFiles(_layout, Cluster.Id);
        Assert.Contains(deployment.Clusters, cluster => cluster.Id == earlier.Id);
        Assert.Equal("etcd-a etcd-b etcd-c", string.Join(' ', etcd.Members.Select(member => member.Name)));
        Assert.Equal(3, etcd.Access.Endpoints.Distinct().Count());
        Assert.True(etcd.Members.SequenceEqual(created.Etcd!));
        Assert.All(etcd.Members, member => Assert.True(File.Exists(files.CertificateOf(member.Name))));
        Assert.True(File.Exists(etcd.Access.Certificate));
    }

    [Fact]
    public void Supervisor_does_not_start_a_member_when_the_installed_etcd_skips_a_version()
    {
        DeploymentFile.Change(_layout, Cluster, cluster => cluster with { Member = Member });
        var files = new MemberFiles(_layout, Cluster.Id);
        files.CreateIdentity("a", IPAddress.Loopback);
        files.NoteLearner(true);
        var upgrade = new MemberUpgrade(files, Member.Store);
        var program = MemberProgram.Wanted(_layout, DeploymentFile.Read(_layout)).Single();

        upgrade.NoteRunning(new(3, 3, 27));
        Assert.Equal(
            "this machine's member last ran etcd 3.3.27, so it will not start with the installed etcd 3.5.26. "
                + "Install etcd 3.4, and run it on all machines first.",
            program.FindObstacle()
        );

        upgrade.NoteRunning(new(3, 4, 30));
        Assert.Null(program.FindObstacle());
    }

    [Fact]
    public async Task New_etcd_needs_a_valid_name_free_ports_and_a_folder_without_a_member()
    {
        var address = HsmAddress.Choose(new HashSet<string>(), 2223, 2227, 2379, 2380);
        var etcd = new NewEtcd(_layout, TimeProvider.System);
        using TcpListener hsm = new(address, 2223);
        using TcpListener peers = new(address, 2380);
        hsm.Start();

        await CheckAsync("a");
        Assert.StartsWith("'A' can't be the name", await ReadRefusalAsync("A"), StringComparison.Ordinal);

        peers.Start();
        Assert.Contains("port 2380", await ReadRefusalAsync("a"), StringComparison.Ordinal);

        DeploymentFile.Change(_layout, Cluster, cluster => cluster with { Member = Member });
        Assert.Contains("already runs a member of etcd", await ReadRefusalAsync("a"), StringComparison.Ordinal);

        Task CheckAsync(string name) => etcd.CheckAsync(name, address, TestContext.Current.CancellationToken);

        async Task<string> ReadRefusalAsync(string name)
        {
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => CheckAsync(name));
            return refusal.Message;
        }
    }
}
