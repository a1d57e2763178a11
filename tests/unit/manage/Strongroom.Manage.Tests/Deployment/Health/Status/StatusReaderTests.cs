using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Files;
using Strongroom.Kms.Machines;
using Strongroom.Manage.Tests.Deployment.Clients.Credentials;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class StatusReaderTests : IDisposable
{
    private static readonly HsmRecord First = new("hsm-aaaaaaaaaaa", "cluster-aaaaaaaaaaa", "127.0.0.1", "file", "a");
    private static readonly HsmRecord Second = new("hsm-bbbbbbbbbbb", "cluster-bbbbbbbbbbb", "127.0.0.2", "shares", "b");

    private readonly TemporaryDirectory _folder = new();
    private readonly StatusReader _reader;

    public StatusReaderTests()
    {
        var layout = new Layout(_folder.Path);
        DeployedCluster[] clusters = [new(First.Cluster, "FIPS", default), new(Second.Cluster, DeployedCluster.UnknownMode, default)];
        DeploymentFile.Change(layout, record => record with { Clusters = clusters, Hsms = [First, Second] });
        _reader = new(layout, new TestClock());
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Stopped_deployment_lists_its_HSMs_as_not_started()
    {
        var status = await _reader.ReadHsmsAsync(Cancel).WaitAsync(Waiting.Limit, Cancel);

        Assert.True(status.IsStopped);
        Assert.All(status.Hsms, hsm => Assert.Equal((HsmRunState.Down, "it is not started", false), (hsm.State, hsm.Cause, hsm.IsSupervised)));
        Assert.Equal((false, true), (status.Hsms[0].JoinsFromElsewhere, status.Hsms[1].JoinsFromElsewhere));
    }

    [Fact]
    public async Task Status_of_one_HSM_has_the_values_of_its_record()
    {
        var status = await _reader.ReadHsmsAsync(Second.Hsm, Cancel).WaitAsync(Waiting.Limit, Cancel);

        var hsm = Assert.Single(status.Hsms);
        Assert.Equal(Second, new HsmRecord(hsm.Hsm, hsm.Cluster, hsm.Address, hsm.RootOfTrust, Second.Zone));
    }

    [Theory]
    [InlineData(HsmRunState.Uninitialized, "cluster csr show --dir DIR --cluster cluster-aaaaaaaaaaa --out cluster.csr")]
    [InlineData(HsmRunState.Initialized, "cluster activate --dir DIR --cluster cluster-aaaaaaaaaaa")]
    [InlineData(HsmRunState.Unaccepted, "store accept --dir DIR --cluster cluster-aaaaaaaaaaa")]
    [InlineData(HsmRunState.Blank, "hsm enroll --dir DIR --cluster cluster-aaaaaaaaaaa")]
    [InlineData(HsmRunState.Down, "hsm restart --dir DIR --cluster cluster-aaaaaaaaaaa hsm-aaaaaaaaaaa")]
    [InlineData(HsmRunState.Failed, "logs --dir DIR --hsm hsm-aaaaaaaaaaa")]
    public void Next_command_follows_the_state_of_the_HSM(HsmRunState state, string command)
    {
        var hsm = Healthy.Hsm with { State = state, IsSilent = state == HsmRunState.Down, JoinsFromElsewhere = true };

        var next = NextCommand.For(_folder.Path, hsm).Replace(_folder.Path, "DIR", StringComparison.Ordinal);

        Assert.EndsWith(command, next, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("passphrase", "127.0.0.5", HsmRunState.Sealed, "127.0.0.1")]
    [InlineData("file", "127.0.0.1", HsmRunState.Starting, null)]
    public async Task Row_combines_the_reports_of_the_HSM_and_of_the_supervisor(string root, string address, HsmRunState state, string? next)
    {
        await using var site = new ScriptedHsms();
        var hsm = site.Add(root: "shares");
        hsm.Report = new()
        {
            Version = "1.2.3",
            State = (ulong)HsmState.Sealed,
            Cause = "cause",
            RootOfTrust = root,
            Address = $"{address}:2223",
            Epoch = 3,
            Sequence = 4,
            UptimeSeconds = 5,
        };
        using var pidFile = PidFile.TryTake(site.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(site.Layout.SupervisorSocket);
        supervisor.Children = () => [new("other", ChildState.Running, 8, 9, ""), new(hsm.Name, ChildState.Running, 7, 2, "")];

        var status = await new StatusReader(site.Layout, new TestClock()).ReadHsmsAsync(Cancel);

        var row = Assert.Single(status.Hsms);
        var expected = new HsmStatus(hsm.Name, site.Cluster.Cluster, state, "cause", root, address, null, true, 7, 2, 3, 4, 5, row.Report);
        Assert.Equal(expected with { NextAddress = next }, row);
        Assert.Equal((Environment.ProcessId, "1.2.3", 8), (status.SupervisorPid, row.Report.Version!, status.Processes!["other"].Pid));
    }

    [Theory]
    [InlineData(ChildState.Running, "", true, "process 7 runs but does not answer: ")]
    [InlineData(ChildState.Running, "it has crashed", false, "process 7 runs but does not answer: ")]
    [InlineData(ChildState.Waiting, "it has crashed", false, "it has crashed")]
    [InlineData(ChildState.Waiting, "", false, "no HSM answers at ")]
    public async Task HSM_without_a_socket_is_silent_only_when_its_process_has_never_ended(ChildState state, string cause, bool isSilent, string shown)
    {
        var layout = new Layout(_folder.Path);
        using var pidFile = PidFile.TryTake(layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(layout.SupervisorSocket);
        supervisor.Children = () => [new(First.Hsm, state, 7, 1, cause)];

        var hsm = await _reader.ReadHsmAsync(First.Hsm, Cancel);

        Assert.Equal((HsmRunState.Down, isSilent), (hsm.State, hsm.IsSilent));
        Assert.StartsWith(shown, hsm.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_has_the_servers_the_backups_and_what_is_enrolled_or_runs_elsewhere()
    {
        await using var site = new ScriptedHsms();
        var hsm = site.Add();
        site.AddRemote();
        hsm.Report = hsm.Report with
        {
            Module = new()
            {
                KmsLagSeconds = new() { ["a"] = 0, ["b"] = 0 },
                StoreMembers = [new("member", "address", true)],
            },
        };
        await using var kms = new ScriptedKms(site.Layout);
        kms.Create();
        foreach (var server in "a b withdrawn".Split(' '))
        {
            kms.Change(all => all.With(ServerVersion.Kind, new ServerVersion(server, "0.9.0")));
        }

        await using var servers = new ScriptedSupervisor(site.Layout.ServersSocket);
        servers.Children = () => [new("kms", ChildState.Running, 0, 1, ""), new("endpoint", ChildState.Running, 0, 1, "")];
        var reader = new StatusReader(site.Layout, new TestClock());

        var whole = await reader.ReadAsync(Cancel);
        var completed = await reader.AddServersAsync(await reader.ReadHsmsAsync(Cancel), Cancel);

        Assert.Equal((ScriptedHsms.Remote, "member", true), (Assert.Single(whole.Elsewhere).Hsm, Assert.Single(whole.Etcd).Name, whole.HasAskedOthers));
        foreach (var status in new[] { whole, completed })
        {
            Assert.Equal(new ServerVersion("b", "0.9.0"), Assert.Single(status.OtherServers));
            Assert.Equal(site.Cluster.Cluster, Assert.Single(status.Backups).Cluster);
            Assert.Equal((true, "xx-central-1"), (status.Endpoint!.IsServing, status.Endpoint.Region));
        }

        Assert.True((await reader.ReadEndpointAsync(Cancel))!.IsServing);
        Assert.True((await reader.ReadThisMachineAsync(Cancel)).Kms!.IsServing);
        servers.Children = () => [new("kms", ChildState.Waiting, 0, 1, "")];
        Assert.Empty((await reader.AddServersAsync(whole, Cancel)).OtherServers);
    }

    [Fact]
    public async Task Blank_HSM_joins_here_when_its_cluster_has_another_one()
    {
        await using var site = new ScriptedHsms();
        site.Add();
        site.Add().Enter(HsmState.Blank);

        var status = await new StatusReader(site.Layout, new TestClock()).ReadHsmsAsync(Cancel);

        Assert.Equal((false, true), (status.Hsms[0].JoinsHere, status.Hsms[1].JoinsHere));
        Assert.False(StatusReader.CanJoinLocalHsm([status.Hsms[0] with { Cluster = "other" }], status.Hsms[1]));
    }

    [Fact]
    public async Task Members_of_etcd_are_known_from_the_HSMs_unless_Strongroom_runs_them()
    {
        var layout = new Layout(_folder.Path);
        var status = new DeploymentStatus(
            layout.Root,
            0,
            [
                Seeing(First, new("x", "one", false), new("y", "two", false), new("z", "", false)),
                Seeing(First, new StoreMemberReport("x", "one", true)),
                Seeing(Second, new StoreMemberReport("hidden", "three", true)),
            ]
        );
        EtcdStatus[] foreign =
        [
            new("x", EtcdState.Healthy, "one", 0, 0, ""),
            new("y", EtcdState.Down, "two", 0, 0, "it does not answer the HSMs of this machine"),
            new("z", EtcdState.Down, "", 0, 0, "it was added, but has not started yet"),
        ];
        var second = new DeployedCluster(Second.Cluster, "FIPS", default);

        Save(second with { Member = new("a", "127.0.0.1", "store") { Transfer = "store move" } });
        Assert.Equal(foreign, (await _reader.AddEtcdAsync(status, Cancel)).Etcd);
        Assert.Equal("store move", (await _reader.ReadHsmsAsync(Cancel)).Unfinished);

        Save(second with { Etcd = [new("etcd-a", "127.0.0.7")] });
        using var pidFile = PidFile.TryTake(layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(layout.SupervisorSocket);
        supervisor.Children = () => [new("etcd-a", ChildState.Waiting, 7, 3, "ended")];
        EtcdStatus[] all = [new("etcd-a", EtcdState.Down, "127.0.0.7", 7, 3, "ended") { IsOwn = true }, .. foreign];
        Assert.Equal(all, (await _reader.AddEtcdAsync(status, Cancel)).Etcd);

        void Save(DeployedCluster cluster) => DeploymentFile.Change(layout, record => record with { Clusters = [record.Clusters[0], cluster] });

        static HsmStatus Seeing(HsmRecord hsm, params StoreMemberReport[] members) =>
            Healthy.Hsm with
            {
                Cluster = hsm.Cluster,
                Report = new() { Module = new() { StoreMembers = members } },
            };
    }

    [Fact]
    public async Task Row_has_the_ceremony_of_its_record()
    {
        DeploymentFile.Change(new(_folder.Path), all => all with { Hsms = [First with { Ceremony = "/roots" }] });

        Assert.Equal("/roots", (await _reader.ReadHsmAsync(First.Hsm, Cancel)).Ceremony);
    }

    [Fact]
    public async Task Supervisor_and_HSM_that_accept_without_answering_count_as_silent()
    {
        using var machine = new MachineFolder();
        var (layout, clock) = (machine.Layout, new TestClock());
        using var hsm = new UnixSocketServer(machine.PathOf("hsm.sock"), backlog: 16);
        File.CreateSymbolicLink(layout.ControlSocket(machine.AddHsm().Id), machine.PathOf("hsm.sock"));
        using var pidFile = PidFile.TryTake(layout, TimeProvider.System);
        using var supervisor = new UnixSocketServer(layout.SupervisorSocket, backlog: 16);

        var reader = new StatusReader(layout, clock) { SupervisorWithin = TimeSpan.FromSeconds(1) };
        var reading = reader.ReadHsmsAsync(Cancel);
        Assert.Equal(TimeSpan.FromSeconds(1), await clock.NextWaitAsync());
        clock.Advance(await clock.NextWaitAsync());
        var status = await reading.WaitAsync(Waiting.Limit, Cancel);

        Assert.Null(status.Processes);
        Assert.Equal((HsmRunState.Down, true), (status.Hsms[0].State, status.Hsms[0].IsSilent));
    }

    [Fact]
    public async Task Busy_HSM_serves_when_the_reader_waits_for_it()
    {
        await using var site = new ScriptedHsms();
        var (hsm, clock) = (site.Add(), new TestClock());
        hsm.On<GetHsmReportRequest, GetHsmReportReply>(_ =>
        {
            clock.Advance(TimeSpan.FromSeconds(10));
            return new(HsmReport.Format, hsm.Report.Encode());
        });

        var status = await new StatusReader(site.Layout, clock) { WaitsForBusyHsms = true }.ReadHsmsAsync(Cancel);

        Assert.True(status.IsServing);
    }

    [Fact]
    public async Task Endpoint_of_silent_servers_has_the_cause_that_the_supervisor_knows()
    {
        using var machine = new MachineFolder();
        new EndpointSetup(machine.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        using var pidFile = PidFile.TryTake(machine.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(machine.Layout.SupervisorSocket);
        supervisor.Children = () => [new("servers", ChildState.Waiting, 0, 1, "it has crashed")];

        var endpoint = await new StatusReader(machine.Layout, new TestClock()).ReadEndpointAsync(Cancel);

        Assert.Equal("it has crashed", endpoint!.Cause);
    }
}
