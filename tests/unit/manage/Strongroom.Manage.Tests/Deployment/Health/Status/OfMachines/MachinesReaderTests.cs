using System.Net;
using System.Net.Sockets;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Manage.Tests.Deployment.Machines;

namespace Strongroom.Manage.Tests.Deployment.Health.Status.OfMachines;

[Collection(nameof(ScriptedClusters))]
public sealed class MachinesReaderTests(TestHsm hsm)
{
    [Theory]
    [InlineData("voter leader voter", "voter,leader,voter", 1)]
    [InlineData("leader learner", "leader,learner", 0)]
    [InlineData("leader voter alone", "leader,voter,no majority", 0)]
    [InlineData("leader voter silent", "leader,voter,unknown", 0)]
    public async Task Status_has_the_role_of_each_member_and_the_spare_machines(string states, string stores, int spare)
    {
        await using var cluster = new ScriptedCluster(hsm, states);

        var status = await ReadAsync(cluster);

        Assert.Equal((stores, spare), (string.Join(',', status.Observed.Select(seen => seen.Store)), status.SpareMachines));
        Assert.Equal("a", Assert.Single(status.Observed, seen => seen.IsOwn).Machine.Name);
        Assert.All(status.Observed, seen => Assert.Equal((PortState.Open, seen.Store != MachineStatus.Silent), (seen.Ports, seen.IsMemberRunning)));
    }

    [Fact]
    public async Task Alarm_names_the_gravest_trouble_and_needs_a_majority()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader");
        cluster.Members.Change(0, status => status with { UsedBytes = MemberProgram.KmsQuotaBytes });
        Assert.Null((await ReadAsync(cluster)).Alarm);

        cluster.Members.Change(0, status => status with { UsedBytes = MemberProgram.KmsQuotaBytes + 1 });
        Assert.Contains("KMS's limit", (await ReadAsync(cluster)).Alarm);

        cluster.Members.Alarms.Add((1, true));
        Assert.Contains("its quota", (await ReadAsync(cluster)).Alarm);

        cluster.Members.Alarms[0] = (1, false);
        Assert.Contains("damaged member", (await ReadAsync(cluster)).Alarm);

        cluster.Members.RefusesAlarmList = true;
        Assert.Null((await ReadAsync(cluster)).Alarm);

        // The member still names itself as the leader.
        cluster.Members.CutOff.Add(cluster.All[0].EtcdAddress);
        var cut = await ReadAsync(cluster);
        Assert.Equal((MachineStatus.NoMajority, false), (cut.Observed[0].Store, cut.HasLeader));
        Assert.Contains("KMS's limit", cut.Alarm);
    }

    [Fact]
    public async Task Machine_is_removed_only_when_no_other_machine_trusts_it()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        var trusting = ScriptedCluster.Serving with { Trusts = [MemberFiles.HashOf(cluster.All[0].Certificate), "other"] };
        cluster.Report("a", trusting);
        cluster.Report("b", ScriptedCluster.Serving with { Trusts = ["other"] });
        Assert.True((await ReadAsync(cluster)).IsRemoved);

        // A removed machine also can't repeat its join.
        var (id, cancel) = (cluster.Folder.Cluster.Id, TestContext.Current.CancellationToken);
        new JoinFiles(cluster.Layout, id).Write(new JoinOffer("file", null, [], null, ""));
        var token = new JoinToken(id, default, [], "secret");
        var inviter = IPAddress.Parse(cluster.All[1].Address);
        var checks = new NewMachineChecks(cluster.Layout, inviter, token, "a", new(null, "a", ""), new TestClock());
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => checks.RequireOwnFolderAsync(cancel));
        Assert.Equal("a was removed from the cluster.", refusal.Message);

        cluster.Report("c", trusting);
        Assert.False((await ReadAsync(cluster)).IsRemoved);
    }

    [Theory]
    [InlineData(200, "[2380]", "b")]
    [InlineData(200, "[2227]", null)]
    [InlineData(503, "away", null)]
    public async Task Lost_machine_is_reached_by_a_third_one_only_when_that_finds_its_port_open(int status, string closed, string? reachedBy)
    {
        await using var cluster = new ScriptedCluster(hsm, "leader");
        var address = TestHsm.RandomLoopback();
        var (key, certificate) = MemberFiles.GenerateIdentity("b", address);
        await using var third = new ScriptedPort(address, MachinePort.Port, certificate, key) { Answer = (status, closed) };
        var b = new Machine("b", "b", $"{address}", certificate, "store");
        cluster.List.SaveAndTrust([cluster.All[0], b, b with { Name = "c", Address = $"{TestHsm.RandomLoopback()}" }]);

        var lost = (await ReadAsync(cluster)).Observed[2];

        Assert.Equal((PortState.Closed, false), (lost.Ports, lost.IsMemberRunning));
        Assert.Equal(reachedBy, lost.ReachedBy);
        Assert.Contains(third.Requests, request => request.Path == "/closed-ports?machine=c");

        // A machine whose HSM accepts connections is neither down nor cut off.
        using var ofHsm = new TcpListener(IPAddress.Parse(lost.Machine.Address), HsmAddress.Port);
        ofHsm.Start();
        var busy = (await ReadAsync(cluster)).Observed[2];
        Assert.Equal((PortState.Open, false), (busy.Ports, busy.IsMemberRunning));
        Assert.Null(busy.ReachedBy);
    }

    [Fact]
    public async Task Machine_does_not_count_as_removed_while_it_changes_its_address()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        cluster.Report("b", ScriptedCluster.Serving with { Trusts = ["its next certificate"] });

        new NextIdentity(cluster.List.Files).BeginUse();

        Assert.False((await ReadAsync(cluster)).IsRemoved);
    }

    [Fact]
    public async Task Only_the_machine_whose_clock_differs_from_the_others_has_that_fault()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        cluster.List.SaveAndTrust([.. cluster.All.Select(machine => machine with { Stage = MachineStage.Member })]);
        cluster.Answer("c", "\"2001-01-01T00:00:00Z\"");
        cluster.Answer("b", "\"2001-01-01T00:00:00Z\"");

        var status = await ReadAsync(cluster);

        Assert.Equal("a", Assert.Single(status.Observed, seen => seen.ClockFault is not null).Machine.Name);
        Assert.Equal("leader voter voter", string.Join(' ', status.Observed.Select(seen => seen.Store)));
        Assert.All(status.Observed, seen => Assert.True(seen.IsMemberRunning));
    }

    [Fact]
    public async Task Change_is_refused_only_when_a_machine_reports_a_full_disk()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        cluster.Report("a", null);
        await RequireAsync();
        Assert.Equal(2, cluster.CountCallsTo("a"));

        cluster.Report("b", ScriptedCluster.Serving with { IsDiskFull = true });

        Assert.Equal("The disk of b is full.", (await Assert.ThrowsAsync<RefusalException>(RequireAsync)).Message);

        Task RequireAsync() => MachinesReader.RequireDiskRoomAsync(cluster.All, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Second_look_decides_only_when_a_running_part_may_have_missed_its_deadline()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader");
        var serving = ScriptedCluster.Serving;

        Assert.False(await LooksAgainAsync(serving));
        Assert.False(await LooksAgainAsync(serving with { Hsm = "sealed", Apis = MachineState.Failing }));
        Assert.True(await LooksAgainAsync(null));
        Assert.True(await LooksAgainAsync(serving with { Hsm = MachineState.WithoutStore }));
        Assert.True(await LooksAgainAsync(serving with { Apis = MachineState.Failing }));

        // An election can end soon, but not without a running majority.
        cluster.Members.Change(0, status => status with { Leader = 0 });
        Assert.True(await LooksAgainAsync(serving));
        cluster.Members.Answers.Clear();
        Assert.False(await LooksAgainAsync(serving));

        async Task<bool> LooksAgainAsync(MachineState? first)
        {
            var reports = new Queue<MachineState?>([first, serving with { Version = "second" }]);
            cluster.Members.BeforeStatus = () => cluster.Report("a", reports.Dequeue());
            return (await ReadAsync(cluster)).Machines[0].Version == "second";
        }
    }

    [Fact]
    public async Task Silent_member_is_asked_again_when_it_accepts_connections()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter silent");
        using var member = new TcpListener(IPAddress.Parse(cluster.All[2].Address), MemberProgram.ClientPort);
        member.Start();
        var questions = 0;
        cluster.Members.BeforeStatus = () => questions++;
        cluster.Members.Change(1, one => one with { UsedBytes = MemberProgram.KmsQuotaBytes + 1 });

        var status = await ReadAsync(cluster);

        Assert.Equal((MachineStatus.Silent, true), (status.Observed[2].Store, status.Observed[2].IsMemberRunning));
        Assert.Equal(2 * cluster.All.Length, questions);
        Assert.Contains("KMS's limit", status.Alarm);
    }

    private static Task<MachinesStatus> ReadAsync(ScriptedCluster cluster) => MachinesReader.ReadAsync(cluster.List, TestContext.Current.CancellationToken);
}
