using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Speed;
using Strongroom.Manage.Tests.Deployment.Machines.Etcd;

namespace Strongroom.Manage.Tests.Deployment.Machines.Speed;

[Collection(nameof(ScriptedClusters))]
public sealed class SpeedWatchTests(TestHsm hsm)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("voter leader learner", true)]
    [InlineData("silent leader learner", false)]
    public async Task Metrics_have_the_links_to_other_members_and_the_elections_of_the_own_member(string states, bool hasElections)
    {
        await using var cluster = new ScriptedCluster(hsm, states);
        cluster.List.Keep([cluster.All[0], cluster.All[1], cluster.All[2] with { Stage = MachineStage.Joining }]);
        if (hasElections)
        {
            cluster.Members.Change(0, status => status with { Term = 7 });
        }

        var watch = new SpeedWatch(cluster.Layout, NullLogger.Instance);
        Assert.Empty(await watch.ReadMetricsAsync(Cancel));
        using var stop = new CancellationTokenSource();
        var measuring = watch.Loops[0].Run(stop.Token);
        await Waiting.UntilAsync(() => measuring.IsCompleted || watch.Speed is not null);
        await stop.CancelAsync();
        await measuring;

        var metrics = await watch.ReadMetricsAsync(Cancel);

        var gauges = string.Join(' ', metrics.Where(one => one.IsGauge).Select(one => one.Name));
        var counters = string.Concat(metrics.Where(one => !one.IsGauge).Select(one => $"{one.Name} {one.Value}"));
        Assert.Equal($"{SpeedWatch.SyncMetric} {SpeedWatch.RoundTripMetric}{{to=\"b\"}}", gauges);
        Assert.Equal(hasElections ? $"{SpeedWatch.ElectionMetric} 7" : "", counters);
        Assert.False(watch.Speed!.IsSlow);
        Assert.Empty(watch.Findings);
    }

    [Theory]
    [InlineData("leader voter voter", "c b", "c")]
    [InlineData("leader voter voter", "b c", "b")]
    [InlineData("leader voter behind", "c b", "b")]
    [InlineData("leader voter learner", "c", null)]
    [InlineData("leader voter voter", "gone", null)]
    public async Task Lead_goes_to_the_fastest_machine_that_can_take_it(string states, string faster, string? expected)
    {
        using var etcd = new ScriptedMembers(states);
        var view = await MemberView.ReadAsync(etcd, etcd.All, Cancel);

        Assert.Equal(expected, SpeedWatch.ChooseSuccessor(view, etcd.All, faster.Split(' '))?.Name);
    }

    [Theory]
    [InlineData("leader voter voter", true, "a hands over to 3")]
    [InlineData("leader voter voter", false, "a hands over to 3")]
    [InlineData("leader voter behind", true, "")]
    [InlineData("voter leader voter", true, "")]
    public async Task Slow_leader_hands_over_only_to_the_machine_that_reports_the_best_speed(string states, bool isSecondSlow, string expected)
    {
        await using var cluster = new ScriptedCluster(hsm, states);
        cluster.Report("b", ScriptedCluster.Serving with { Speed = new(TimeSpan.FromMilliseconds(isSecondSlow ? 900 : 5), isSecondSlow) });
        cluster.Report("c", ScriptedCluster.Serving with { Speed = new(TimeSpan.FromMilliseconds(1), false) });
        var watch = new SpeedWatch(cluster.Layout, NullLogger.Instance);

        // A test can't slow down the disk.
        var measured = typeof(SpeedWatch).GetField("_measured", BindingFlags.NonPublic | BindingFlags.Instance)!;
        measured.SetValue(watch, new SpeedFacts(TimeSpan.FromSeconds(1), true, []));
        using var stop = new CancellationTokenSource();
        var asking = watch.Loops[1].Run(stop.Token);
        await Waiting.UntilAsync(() => asking.IsCompleted || watch.Findings.Any(finding => finding.Text.EndsWith("calls to c", StringComparison.Ordinal)));

        var handing = watch.Loops[2].Run(stop.Token);
        await stop.CancelAsync();
        await Task.WhenAll(asking, handing);

        Assert.Equal(expected, string.Join("; ", cluster.Members.Changes.Distinct()));
    }
}
