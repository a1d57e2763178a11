using Strongroom.Deployment;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Removing;
using Strongroom.Deployment.Procedures;
using Strongroom.Manage.Tests.Deployment.Procedures;

namespace Strongroom.Manage.Tests.Deployment.Machines.Removing;

[Collection(nameof(ScriptedClusters))]
public sealed class MachineRemovalStepsTests(TestHsm hsm)
{
    private const string Majority = "check that the others have a majority";
    private const string RemoveMembers = "remove their members of etcd";
    private const string AwaitRestarts = "wait until etcd refuses their certificates";

    private readonly TestClock _clock = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Removal_refuses_this_machine_and_unknown_ones()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        cluster.List.Change(cluster.All[2], machine => machine with { Store = "removed" });

        var own = await Assert.ThrowsAsync<RefusalException>(() => BeginAsync(cluster, "b a"));
        var unknown = await Assert.ThrowsAsync<RefusalException>(() => BeginAsync(cluster, "b x"));
        var former = await Assert.ThrowsAsync<RefusalException>(() => BeginAsync(cluster, "c", isStolen: true));

        Assert.Equal("a is this machine.", own.Message);
        Assert.Equal("The cluster has no machine x. It has: a, b.", unknown.Message);
        Assert.Null(unknown.Remedy);
        Assert.Contains("--end-logins", former.Remedy);

        // An interrupted run has finished with c.
        var repeated = await BeginAsync(cluster, "b c");
        Assert.False(await repeated[RemoveMembers].IsDone!(Cancel));

        // That run has not treated c as stolen, and the step that marks b is left out.
        var progress = new ChosenSteps("find the machines");
        var theft = new MachineRemoval(cluster.Layout, ["b", "c"], progress, TimeProvider.System) { IsStolen = true };
        var late = await Assert.ThrowsAsync<RefusalException>(() => theft.RunAsync(Cancel));
        Assert.StartsWith("Login tickets may still be valid, because the HSMs of b and c may", late.Message);
    }

    [Theory]
    [InlineData("leader voter silent", "c", null)]
    [InlineData("leader silent voter", "c", "Repair or remove")]
    [InlineData("leader silent voter voter", "d", null)]
    [InlineData("alone silent silent", "c", "Repair or remove")]
    [InlineData("learner leader", "b", "It has the only vote")]
    [InlineData("leader learner", "b", null)]
    public async Task Removal_needs_a_majority_of_the_voters_that_stay(string states, string name, string? remedy)
    {
        await using var cluster = new ScriptedCluster(hsm, states);
        var steps = await BeginAsync(cluster, name);

        var failure = await Record.ExceptionAsync(() => steps[Majority].Run(Cancel));

        Assert.Equal(remedy is null, failure is null);
        Assert.StartsWith(remedy ?? "", (failure as RefusalException)?.Remedy ?? "");
        var again = await Record.ExceptionAsync(() => steps["check the majority again"].Run(Cancel));
        Assert.Equal(failure?.Message, again?.Message);
    }

    [Fact]
    public async Task Full_disk_stops_a_removal_only_when_that_machine_stays()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        cluster.Report("b", ScriptedCluster.Serving with { IsDiskFull = true });
        var (ofFull, ofOther) = (await BeginAsync(cluster, "b"), await BeginAsync(cluster, "c"));

        await ofFull[Majority].Run(Cancel);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => ofOther[Majority].Run(Cancel));

        Assert.Equal("The disk of b is full.", refusal.Message);
    }

    [Fact]
    public async Task Silent_machines_leave_etcd_first_and_all_stay_listed_until_the_last_step()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter silent");
        cluster.Report("c", null);
        var steps = await BeginAsync(cluster, "b c");

        await steps[RemoveMembers].Run(Cancel);

        Assert.Equal("a removes 3, a removes 2", string.Join(", ", cluster.Members.Changes));
        Assert.Equal("Member Leaving Leaving", string.Join(' ', cluster.List.Read().Select(machine => machine.Stage)));
        var repeated = await BeginAsync(cluster, "b c");
        Assert.True(await repeated[RemoveMembers].IsDone!(Cancel));

        await repeated["take them off the list of machines"].Run(Cancel);

        Assert.Equal("a", Assert.Single(cluster.List.Known).Name);
        Assert.Equal("b c", string.Join(' ', cluster.List.ReadFormer().Select(machine => machine.Name)));
    }

    [Fact]
    public async Task Removal_of_a_member_gives_up_when_etcd_stays_without_a_majority()
    {
        await using var cluster = new ScriptedCluster(hsm, "alone silent silent");
        var steps = await BeginAsync(cluster, "c");

        var refusal = await TimeOutAsync(steps[RemoveMembers]);

        Assert.StartsWith("The member of etcd was not removed", refusal.Message);
        Assert.All(cluster.List.Read(), machine => Assert.Equal(MachineStage.Member, machine.Stage));
    }

    [Fact]
    public async Task Removal_finishes_only_when_each_remaining_member_has_restarted_without_the_certificate()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        var old = cluster.Trust(cluster.All);
        var steps = await BeginAsync(cluster, "c");
        await steps[RemoveMembers].Run(Cancel);
        var current = cluster.Trust(cluster.List.Read());

        foreach (var late in new[] { old, current with { IsBusy = true }, current with { Hsm = "sealed" } })
        {
            cluster.Report("b", late);
            var refusal = await TimeOutAsync(steps[AwaitRestarts]);
            Assert.EndsWith("may still trust that certificate at b.", refusal.Message);
            Assert.DoesNotContain("lost too", refusal.Remedy);
        }

        Assert.StartsWith("b is sealed", Assert.Single(cluster.Folder.Reports).Text);
        cluster.Report("b", current);
        await steps[AwaitRestarts].Run(Cancel).WaitAsync(Waiting.Limit, Cancel);
        Assert.StartsWith("etcd has no member on c", cluster.Folder.Reports[^1].Text);
    }

    [Fact]
    public async Task Removal_waits_for_a_member_that_falls_silent_but_not_for_a_joining_machine()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter voter learner");
        cluster.List.Change(cluster.All[2], machine => machine with { Stage = MachineStage.Leaving });
        cluster.List.Change(cluster.All[4], machine => machine with { Stage = MachineStage.Joining });
        var current = cluster.Trust(cluster.List.Read());
        cluster.Report("d", null);
        cluster.Report("e", null);
        var steps = await BeginAsync(cluster, "c");
        cluster.Report("b", null);

        var running = steps[AwaitRestarts].Run(Cancel);
        await Task.WhenAny(running, _clock.NextWaitAsync());
        _clock.Advance(TimeSpan.FromSeconds(1));
        await Task.WhenAny(running, _clock.NextWaitAsync());
        Assert.False(running.IsCompleted);
        var warnings = cluster.Folder.Reports.Select(report => report.Text.Split(',')[0]);
        Assert.Equal("b does not answer, d does not answer", string.Join(", ", warnings));

        cluster.Report("b", current);
        cluster.Report("d", current);
        _clock.Advance(TimeSpan.FromSeconds(1));
        await running.WaitAsync(Waiting.Limit, Cancel);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Removal_does_not_wait_for_a_machine_that_was_away_from_the_start(bool isStolen)
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        cluster.Trust(cluster.List.Change(cluster.All[2], machine => machine with { Stage = MachineStage.Leaving }));
        cluster.Report("b", null);
        var steps = await BeginAsync(cluster, "c", isStolen);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => steps[AwaitRestarts].Run(Cancel).WaitAsync(Waiting.Limit, Cancel));

        Assert.Matches("If those are lost too, run:\n.*machine delete .*c b", refusal.Remedy);
        Assert.Equal(isStolen, refusal.Remedy!.Contains("--stolen", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("c", true)]
    [InlineData("b c", false)]
    public async Task Repetition_skips_the_first_steps_only_when_no_named_machine_is_trusted(string names, bool skips)
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        cluster.List.Change(cluster.All[2], machine => machine with { Stage = MachineStage.Leaving });
        var removal = new MachineRemoval(cluster.Layout, names.Split(' '), cluster.Folder, _clock).Procedure;
        await removal.RunStepAsync("find the machines");

        const string First =
            $"{Majority}, get the admins' approvals, check the majority again, mark the machines, "
            + $"remove their HSMs, and replace the cluster key, withdraw their KMS servers, {RemoveMembers}, ";
        const string Last = "replace the KMS's keys, make a backup, take them off the list of machines";
        var expected = $"find the machines, {(skips ? "" : First)}{AwaitRestarts}, {Last}";
        Assert.Equal(expected, await removal.ListPendingAsync());
    }

    [Fact]
    public async Task Removal_names_the_receivers_that_may_lack_the_last_logs()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        cluster.Folder.AddHsm(json: """{"audit":{"forward":[{"name":"siem"}]}}""");
        var progress = new ChosenSteps("find the machines");

        await new MachineRemoval(cluster.Layout, ["b"], progress, TimeProvider.System).RunAsync(Cancel);

        Assert.Contains("logs of b, so these receivers may lack the last records: siem.", progress.Printed);
    }

    private async Task<Dictionary<string, ProcedureStep>> BeginAsync(ScriptedCluster cluster, string names, bool isStolen = false)
    {
        var steps = new MachineRemoval(cluster.Layout, names.Split(' '), cluster.Folder, _clock) { IsStolen = isStolen }
            .Procedure
            .Steps;
        await steps[0].Run(Cancel);
        return steps.ToDictionary(step => step.Name);
    }

    private async Task<RefusalException> TimeOutAsync(ProcedureStep step)
    {
        var running = step.Run(Cancel);
        await Task.WhenAny(running, _clock.NextWaitAsync());
        Assert.False(running.IsCompleted);
        _clock.Advance(TimeSpan.FromSeconds(121));
        return await Assert.ThrowsAsync<RefusalException>(() => running.WaitAsync(Waiting.Limit, Cancel));
    }
}
