using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Manage.Tests.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

[Collection(nameof(ScriptedClusters))]
public sealed class EtcdMemberKeeperRoundTests(TestHsm hsm)
{
    // The quota is 8,192 MiB, and 90 % of it are 7,372.8 MiB.
    [Theory]
    [InlineData(150, 50, false, "a defragments")]
    [InlineData(149, 50, false, "")]
    [InlineData(400, 200, false, "a defragments")]
    [InlineData(399, 200, false, "")]
    [InlineData(7373, 7273, false, "a defragments")]
    [InlineData(7372, 7272, false, "")]
    [InlineData(7372, 7372, true, "a ends the alarm of 1")]
    [InlineData(7373, 7373, true, "")]
    public async Task Member_makes_room_when_that_is_worthwhile_and_allows_writes_below_the_quota(long size, long used, bool hasAlarms, string changes)
    {
        await using var cluster = new ScriptedCluster(hsm, "leader");
        cluster.Members.Change(0, status => status with { Bytes = size << 20, UsedBytes = used << 20 });
        if (hasAlarms)
        {
            cluster.Members.Alarms.Add((1, false));
            cluster.Members.Alarms.Add((1, true));
        }

        Assert.Equal(changes, await RunRoundAsync(cluster));
    }

    [Theory]
    [InlineData("leader learner", false, false, "a removes 2")]
    [InlineData("leader learner", true, false, "")]
    [InlineData("leader learner", false, true, "")]
    [InlineData("leader silent", false, false, "")]
    public async Task Leader_removes_only_a_learner_that_belongs_to_no_machine(string states, bool isJoining, bool isSuspended, string changes)
    {
        await using var cluster = new ScriptedCluster(hsm, states);
        cluster.Trust(cluster.List.Change(all => isJoining ? [all[0], all[1] with { Stage = MachineStage.Joining }] : all[..1]));
        if (isSuspended)
        {
            cluster.List.Data.Suspend();
        }

        Assert.Equal(changes, await RunRoundAsync(cluster));
        Assert.Equal(isJoining ? 2 : 1, cluster.List.Read().Length);
    }

    [Fact]
    public async Task Leader_neither_defragments_nor_ends_an_alarm_while_a_member_is_silent()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader silent");
        cluster.Trust(cluster.List.Change(all => all[..1]));
        cluster.Members.Change(0, status => status with { Bytes = 500 << 20 });
        cluster.Members.Alarms.Add((2, true));

        Assert.Equal("", await RunRoundAsync(cluster));
        await AssertLogsEachFailureOnceAsync(cluster);
    }

    [Theory]
    [InlineData(MachineStage.Member, true)]
    [InlineData(MachineStage.Leaving, false)]
    public async Task Own_record_follows_the_HSMs_only_while_the_machine_is_a_member(MachineStage stage, bool isUpdated)
    {
        await using var cluster = new ScriptedCluster(hsm, "leader");
        cluster.List.Change(cluster.All[0], machine => machine with { Stage = stage, Hsms = ["hsm-old"], KmsServer = "server" });

        await RunRoundAsync(cluster);

        var own = Assert.Single(cluster.List.Read());
        Assert.Equal(isUpdated ? cluster.All[0].Hsms[0] : "hsm-old", Assert.Single(own.Hsms));
        Assert.Equal("server", own.KmsServer);
        Assert.Equal(cluster.All[0].Certificate, cluster.List.Files.ReadTrusted());
    }

    // During a recovery the keeper notes no contact. Then it awaits nothing, and its first round has ended when RunAsync returns its task.
    private static async Task<string> RunRoundAsync(ScriptedCluster cluster)
    {
        cluster.Folder.ChangeMember(member => member with { IsRecovering = true });
        using var keeper = new EtcdMemberKeeper(cluster.Layout, NullLogger.Instance);
        await RunOnceAsync(keeper);

        // The second round must not undo a join that has only just begun.
        await RunOnceAsync(keeper);
        return string.Join(", ", cluster.Members.Changes.Distinct());
    }

    private static async Task RunOnceAsync(EtcdMemberKeeper keeper)
    {
        using var stop = new CancellationTokenSource();
        var running = keeper.RunAsync(stop.Token);
        await stop.CancelAsync();
        await running;
        Assert.False(keeper.IsBusy);
    }

    private static async Task AssertLogsEachFailureOnceAsync(ScriptedCluster cluster)
    {
        var log = new LoggedLines();
        using var keeper = new EtcdMemberKeeper(cluster.Layout, log);
        cluster.Members.Change(0, status => status with { Leader = 0 });
        await RunOnceAsync(keeper);
        await RunOnceAsync(keeper);
        Assert.EndsWith("most members of etcd don't answer", Assert.Single(log.Lines), StringComparison.Ordinal);

        // A round with a suspended member succeeds, so the same failure is logged again afterwards.
        cluster.List.Data.Suspend();
        await RunOnceAsync(keeper);
        cluster.List.Data.Resume();
        await RunOnceAsync(keeper);
        Assert.Equal(2, log.Lines.Count);

        File.Delete(cluster.List.Files.Trusted);
        Directory.CreateDirectory(cluster.List.Files.Trusted);
        await RunOnceAsync(keeper);
        Assert.Equal(3, log.Lines.Count);

        await File.WriteAllTextAsync(cluster.Layout.DeploymentFile, "{", TestContext.Current.CancellationToken);
        await RunOnceAsync(keeper);
        Assert.Equal(4, log.Lines.Count);
    }
}
