using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Strongroom.AdminCli.Tests.Procedures;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines;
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

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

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
        files.SetLearnerMarker(true);
        var upgrade = new MemberUpgrade(files, Member.Store);
        var program = MemberProgram.ListWanted(_layout, DeploymentFile.Read(_layout)).Single();

        upgrade.RecordRunningVersion(new(3, 3, 27));
        Assert.Equal(
            "this machine's member last ran etcd 3.3.27, so it will not start with the installed etcd 3.5.26. "
                + "Install etcd 3.4, and run it on all machines first.",
            program.FindObstacle()
        );

        Assert.NotNull(program.FindObstacle());
        Assert.Single(File.ReadAllLines(files.Log));

        // The member stays stopped even when its log can't be written.
        File.Delete(files.Log);
        Directory.CreateDirectory(files.Log);
        upgrade.RecordRunningVersion(new(3, 3, 27));
        Assert.EndsWith("with the installed etcd 3.5.26", program.FindObstacle(), StringComparison.Ordinal);

        upgrade.RecordRunningVersion(new(3, 4, 30));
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
        Assert.StartsWith("'A' can't be the name", await RefuseCreationAsync("A"), StringComparison.Ordinal);
        Assert.Contains("port 2223", await RefuseCreationAsync("a"), StringComparison.Ordinal);

        peers.Start();
        Assert.Contains("port 2380", await ReadRefusalAsync("a"), StringComparison.Ordinal);

        DeploymentFile.Change(_layout, Cluster, cluster => cluster with { Member = Member });
        Assert.Contains("already runs a member of etcd", await ReadRefusalAsync("a"), StringComparison.Ordinal);

        Task CheckAsync(string name) => etcd.CheckPreconditionsAsync(name, address, TestContext.Current.CancellationToken);

        async Task<string> RefuseCreationAsync(string name)
        {
            var creation = etcd.CreateAsync(Cluster, name, address, Cancel);
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => creation);
            Assert.Null(MachineList.Find(_layout));
            return refusal.Message;
        }

        async Task<string> ReadRefusalAsync(string name)
        {
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => CheckAsync(name));
            return refusal.Message;
        }
    }

    [Fact]
    public async Task New_etcd_keeps_its_source_and_is_used_only_when_it_is_filled()
    {
        var address = $"{HsmAddress.Choose(new HashSet<string>())}";
        var list = SaveMember(Member with { Address = address, Transfer = "store move" });
        var hsm = new HsmRecord("hsm-aaaaaaaaaaa", Cluster.Cluster, address, "file", "a");
        var learned = Path.Combine(Directory.CreateDirectory(_layout.Hsm(hsm.Id)).FullName, "etcd-members.json");
        DeploymentFile.Change(_layout, deployment => deployment with { Hsms = [hsm] });
        await File.WriteAllTextAsync(learned, "{}", Cancel);
        await File.WriteAllTextAsync(_layout.HsmSettings(hsm.Id), """{"store":"old"}""", Cancel);
        var attempt = Directory.CreateDirectory(list.Files.DataFolderOf("attempt")).FullName;
        var earlierCertificate = list.Files.ReadCertificate();
        using var left = await StartMemberAsync(list);

        var cluster = await new NewEtcd(_layout, TimeProvider.System).FillAsync(list.Cluster, FillAsync, Cancel);

        await left.WaitForExitAsync(Cancel).WaitAsync(Waiting.Limit, Cancel);
        var member = cluster.Member!;
        Assert.NotEqual("own", member.Store);
        Assert.Equal(new ManagedMember("a", address, member.Store) { Peers = $"a=https://{address}:2380" }, member);
        Assert.NotEqual(earlierCertificate, list.Files.ReadCertificate());
        Assert.True(Directory.Exists(list.Files.DataFolderOf("own")));
        Assert.False(Directory.Exists(attempt));
        Assert.False(File.Exists(learned));
        var settings = await File.ReadAllTextAsync(_layout.HsmSettings(hsm.Id), Cancel);
        Assert.Contains(list.StoreLocationWith([]), settings, StringComparison.Ordinal);

        Task FillAsync(string location)
        {
            Assert.Equal(list.StoreLocationWith([]), location);
            Assert.Equal(list.Member, MachineList.Find(_layout)?.Member);
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task Pause_notes_the_command_that_continues_and_ends_the_member()
    {
        var list = SaveMember(Member);
        var paused = Member with { Transfer = "machine recover" };
        using var running = await StartMemberAsync(list);

        await new NewEtcd(_layout, TimeProvider.System).PauseAsync(list.Cluster, paused, Cancel);

        Assert.Equal(paused, MachineList.Find(_layout)?.Member);
        await running.WaitForExitAsync(Cancel).WaitAsync(Waiting.Limit, Cancel);
    }

    [Fact]
    public async Task Restart_ends_the_running_member()
    {
        var list = SaveMember(Member with { Address = $"{HsmAddress.Choose(new HashSet<string>())}" });
        using var running = await StartMemberAsync(list);
        using var stop = new CancellationTokenSource();

        var restart = new OwnMember(_layout, list, TimeProvider.System).RestartAsync(ProcessSettings.Etcd, stop.Token);

        await running.WaitForExitAsync(Cancel).WaitAsync(Waiting.Limit, Cancel);

        // No supervisor starts the member again.
        await stop.CancelAsync();
        await Record.ExceptionAsync(() => restart);
    }

    private static async Task<Process> StartMemberAsync(MachineList list)
    {
        var data = Directory.CreateDirectory(list.Files.DataFolderOf(list.Member.Store)).FullName;
        var process = Process.Start(new ProcessStartInfo(SystemPrograms.Find("etcd")!, ["--data-dir", data]))!;
        await Waiting.UntilAsync(() =>
        {
            using var found = MemberProgram.Of(list.Files, list.Member, isNew: false).Find();
            return found is not null;
        });
        return process;
    }

    private MachineList SaveMember(ManagedMember member)
    {
        var saved = DeploymentFile.Change(_layout, Cluster, cluster => cluster with { Member = member });
        var list = new MachineList(_layout, saved);
        list.Files.CreateIdentity(member.Name, IPAddress.Parse(member.Address));
        return list;
    }
}
