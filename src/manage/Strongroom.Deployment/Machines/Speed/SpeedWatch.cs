using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Metrics;

namespace Strongroom.Deployment.Machines.Speed;

/// <summary>
/// Measures this machine's disk and its links to the other machines. A slow leader of etcd slows all machines, so it also hands the lead over. It writes no
/// file, because the disk may hang.
/// </summary>
public sealed class SpeedWatch(Layout layout, ILogger log)
{
    public const string SyncMetric = "strongroom_disk_sync_microseconds";
    public const string RoundTripMetric = "strongroom_round_trip_microseconds";
    public const string ElectionMetric = "strongroom_etcd_elections_total";

    private static readonly TimeProvider Time = TimeProvider.System;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskEvery = TimeSpan.FromSeconds(1);

    // Only the loop that measures uses these.
    private readonly SyncProbe _probe = new(layout.Root);
    private readonly DiskHistory _disk = new();
    private readonly Dictionary<string, LinkHistory> _links = [];

    // The last report of each other machine. They are asked only while this one is slow.
    private readonly ConcurrentDictionary<string, (MachineState State, long At)> _reports = [];

    // Replaced as a whole.
    private volatile SpeedFacts? _measured;

    /// <summary>The loops, for <see cref="Aws.Serving.WatchedLoops"/>. The other machines' answers can take seconds, and must not delay the measurements.</summary>
    public (string Name, Func<CancellationToken, Task> Run)[] Loops =>
        [
            ("measuring the disk and the links", stop => Background.RepeatAsync(Interval, Time, MeasureAsync, IsUnreadable, _ => _measured = null, stop)),
            ("asking for faster machines", stop => Background.RepeatAsync(AskEvery, Time, AskOthersAsync, IsUnreadable, _ => { }, stop)),
            ("handing the lead to a faster machine", stop => Background.RepeatAsync(Interval, Time, HandOverLeadIfSlowAsync, IsUnreadable, _ => { }, stop)),
        ];

    /// <summary>Null unless the deployment has a list of machines.</summary>
    public MachineSpeed? Speed => _measured?.Speed;

    public IEnumerable<Finding> Findings => Facts?.Diagnose() ?? [];

    private SpeedFacts? Facts => _measured is { } facts ? facts with { Others = ListReports() } : null;

    public async Task<Counter[]> ReadMetricsAsync(CancellationToken cancel)
    {
        if (_measured is not { } facts || MachineList.Find(layout) is not { } list)
        {
            return [];
        }

        using var etcd = MemberView.Connect(list.Files);
        var member = await etcd.FindStatusAsync(list.EtcdAddress, cancel);
        var roundTrips =
            from link in facts.Links
            where link.Time is not null
            let name = $"{RoundTripMetric}{{to=\"{link.Machine}\"}}"
            select new Counter(name, (ulong)link.Time!.Value.TotalMicroseconds, IsGauge: true);
        Counter[] elections = member is null ? [] : [new(ElectionMetric, member.Term, IsGauge: false)];
        return [new(SyncMetric, (ulong)facts.Sync.TotalMicroseconds, IsGauge: true), .. roundTrips, .. elections];
    }

    /// <summary>Returns the first machine in <paramref name="faster"/> that can lead etcd at once, or null.</summary>
    internal static Machine? ChooseSuccessor(MemberView view, Machine[] machines, string[] faster) =>
        view.FindSuccessor(from name in faster join machine in machines on name equals machine.Name select machine);

    // The loops ignore these errors, because other findings name the unreadable file.
    private static bool IsUnreadable(Exception failed) => failed is RefusalException or IOException or UnauthorizedAccessException or CryptographicException;

    private async Task MeasureAsync(CancellationToken cancel)
    {
        if (MachineList.Find(layout) is not { Member.Peers: not null } list)
        {
            _measured = null;
            return;
        }

        if (_probe.CollectAndRestart() is { } sync)
        {
            _disk.Add(sync);
        }

        var others = list.OtherMembers;
        Array.ForEach(others, other => _links.TryAdd(other.Name, new()));
        var handshakes = LinkHistory.HandshakesFor(others.Select(other => _links[other.Name]));
        await Task.WhenAll(others.Select(other => MeasureAsync(_links[other.Name], other, handshakes, cancel)));
        var links =
            from other in others
            let link = _links[other.Name]
            where link.IsAnswering
            select new SpeedFacts.Link(other.Name, link.Time, link.IsSlow ? link.Describe(other.Name) : null) { IsNewlySlow = link.IsNewlySlow };
        _measured = new(_disk.Sync, _disk.IsSlow, [.. links]) { HasSilentMachine = others.Any(other => !_links[other.Name].IsAnswering) };
    }

    private static async Task MeasureAsync(LinkHistory link, Machine other, int handshakes, CancellationToken cancel)
    {
        var trips = Enumerable.Range(0, handshakes).Select(_ => RoundTrip.MeasureAsync(other.Address, cancel));
        link.Add(await Task.WhenAll(trips));
    }

    private SpeedFacts.Report[] ListReports() =>
        [.. _reports.Select(last => new SpeedFacts.Report(last.Key, last.Value.State, Time.GetElapsedTime(last.Value.At)))];

    // While this machine is slow, asks for the others' reports. It waits only briefly, so that a silent machine does
    // not delay the next round. That machine's request continues meanwhile.
    private async Task AskOthersAsync(CancellationToken cancel)
    {
        if (_measured is { Speed.IsSlow: true } && MachineList.Find(layout) is { } list)
        {
            var questions = Task.WhenAll(list.OtherMembers.Select(other => RefreshReportAsync(other, cancel)));
            await questions.WaitAsync(AskEvery / 4, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RefreshReportAsync(Machine other, CancellationToken cancel)
    {
        if (await MachinePort.FindStateAsync(other, cancel) is { } state)
        {
            _reports[other.Name] = (state, Time.GetTimestamp());
        }
    }

    private async Task HandOverLeadIfSlowAsync(CancellationToken cancel)
    {
        var faster = Facts?.FasterMachines.Select(other => other.Machine).ToArray() ?? [];
        if (faster is [] || MachineList.Find(layout) is not { } list)
        {
            return;
        }

        using var etcd = MemberView.Connect(list.Files);
        if (await etcd.FindStatusAsync(list.EtcdAddress, cancel) is not { IsLeader: true })
        {
            return;
        }

        var machines = list.Known;
        var view = await MemberView.ReadAsync(etcd, machines, cancel);
        if (ChooseSuccessor(view, machines, faster) is { } next)
        {
            log.MachineStep($"this machine is slow, so it hands the lead of etcd to {next.Name}");
            await view.HandOverLeadAsync(etcd, machines.First(list.IsOwn), cancel, next);
        }
    }
}
