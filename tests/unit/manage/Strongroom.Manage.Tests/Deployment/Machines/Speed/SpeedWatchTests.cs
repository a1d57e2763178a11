using System.Net;
using System.Net.Sockets;
using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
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
        cluster.List.SaveAndTrust([cluster.All[0], cluster.All[1], cluster.All[2] with { Stage = MachineStage.Joining }]);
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

        SpeedFacts.Link[] links = [new("b", TimeSpan.FromMilliseconds(3), null), new("c", null, null)];
        Field("_measured").SetValue(watch, new SpeedFacts(TimeSpan.FromMilliseconds(2), false, links));
        var values = (await watch.ReadMetricsAsync(Cancel)).Where(one => one.IsGauge).Select(one => one.Value);
        Assert.Equal("2000 3000", string.Join(' ', values));
    }

    [Fact]
    public async Task Measurement_has_the_verdicts_on_the_disk_and_on_each_link_that_answers()
    {
        using var folder = new MachineFolder();
        folder.AddMember();
        var open = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        using var listener = new TcpListener(open, MachinePort.Port);
        listener.Start();
        var closed = HsmAddress.Choose(new HashSet<string> { $"{open}" }, MachinePort.Port);
        using var refusing = new Socket(closed.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        refusing.Bind(new IPEndPoint(closed, MachinePort.Port));
        var b = MachineFolder.Named('b') with { Address = $"{open}" };
        var c = MachineFolder.Named('c') with { Address = $"{closed}" };
        folder.List.SaveAndTrust([MachineFolder.Named('a'), b, c]);
        var watch = new SpeedWatch(folder.Layout, NullLogger.Instance);

        // The second round gets the time of the first round's sync.
        await MeasureAsync();
        Assert.True((await MeasureAsync()).Sync > TimeSpan.Zero);

        // A test can't slow down the disk or lose packets.
        var disk = (DiskHistory)Field("_disk").GetValue(watch)!;
        var histories = (Dictionary<string, LinkHistory>)Field("_links").GetValue(watch)!;
        for (var round = 0; round < 4; round++)
        {
            disk.Add(TimeSpan.FromSeconds(1));
            histories["b"].Add([new(null)]);
        }

        var facts = await MeasureAsync();

        var link = Assert.Single(facts.Links);
        Assert.Equal((true, true, true), (facts.IsDiskSlow, facts.HasSilentMachine, link.IsNewlySlow));
        Assert.EndsWith("connections to b have lost a packet", link.Trouble, StringComparison.Ordinal);

        // The loop would pause for seconds between two rounds.
        async Task<SpeedFacts> MeasureAsync()
        {
            var step = typeof(SpeedWatch).GetMethod("MeasureAsync", BindingFlags.NonPublic | BindingFlags.Instance)!;
            await step.CreateDelegate<Func<CancellationToken, Task>>(watch)(Cancel);
            return (SpeedFacts)Field("_measured").GetValue(watch)!;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Verdict_is_forgotten_when_the_member_stops_or_the_deployment_is_unreadable(bool isDamaged)
    {
        using var folder = new MachineFolder();
        folder.AddMember();
        folder.ChangeMember(member => member with { Peers = null });
        if (isDamaged)
        {
            await File.WriteAllTextAsync(folder.Layout.DeploymentFile, "damaged", Cancel);
        }

        var watch = new SpeedWatch(folder.Layout, NullLogger.Instance);
        Field("_measured").SetValue(watch, new SpeedFacts(TimeSpan.FromSeconds(1), true, []));
        using var stop = new CancellationTokenSource();

        // Each loop takes its first step at once.
        Task[] loops = [watch.Loops[1].Run(stop.Token), watch.Loops[0].Run(stop.Token)];
        await stop.CancelAsync();
        await Task.WhenAll(loops);

        Assert.Null(watch.Speed);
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

    private static FieldInfo Field(string name) => typeof(SpeedWatch).GetField(name, BindingFlags.NonPublic | BindingFlags.Instance)!;
}
