using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Machines.Speed;

/// <summary>What this machine has measured of its disk and its links, and what follows from it.</summary>
/// <param name="Links">To the machines that answer.</param>
internal sealed record SpeedFacts(TimeSpan Sync, bool IsDiskSlow, SpeedFacts.Link[] Links)
{
    // Changes time out at this speed, so it is a fault even if all machines have it.
    private static readonly TimeSpan StuckSyncTime = TimeSpan.FromSeconds(1);

    // Speed changes slowly, but a machine stops serving at once. A slow link also delays and loses reports.
    private static readonly TimeSpan MaxSpeedAge = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MaxServingAge = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan MaxServingAgeOnSlowLinks = TimeSpan.FromSeconds(8);

    public Report[] Others { get; init; } = [];

    /// <summary>Whether <see cref="Links"/> lacks a machine, because it does not answer.</summary>
    public bool HasSilentMachine { get; init; }

    /// <summary>A slow link to only one machine does not make this machine slow.</summary>
    public bool AreLinksSlow => Links is not [] && Links.All(link => link.Trouble is not null);

    public MachineSpeed Speed => new(Sync, IsDiskSlow || AreLinksSlow);

    /// <summary>The machines that are clearly faster than this slow one, the fastest first. They never call this one faster, so no decision flaps.</summary>
    public IEnumerable<Report> FasterMachines =>
        from other in Others
        where Speed.IsSlow && other.Age < MaxSpeedAge
        where other.State.Speed is { IsSlow: false } speed && (AreLinksSlow || 2 * speed.Sync < Sync)
        orderby other.State.Speed!.Sync
        select other;

    public IEnumerable<Finding> Diagnose()
    {
        var hasFasterPeer = FasterMachines.Any();
        if (IsDiskSlow)
        {
            var kind = hasFasterPeer || Sync >= StuckSyncTime ? FindingKind.DiskSlow : FindingKind.ClusterSlow;
            yield return new(kind, "disk", DescribeDisk());
        }

        var troubles = string.Join(", and ", Links.Select(link => link.Trouble).OfType<string>());

        // If only one of several machines answers, the fault may be in that link and not in this machine's network.
        var mayBeOneLink = HasSilentMachine && Links is [_] && !hasFasterPeer;
        if (AreLinksSlow && !mayBeOneLink)
        {
            var kind = hasFasterPeer ? FindingKind.LinkSlow : FindingKind.ClusterSlow;
            yield return new(kind, "network", $"this machine's network is slow: {troubles}");
        }
        else if (Links.Any(link => link is { Trouble: not null, IsNewlySlow: false }))
        {
            yield return new(FindingKind.OneLinkSlow, "network", $"a link of this machine is slow: {troubles}");
        }

        var maxAge = AreLinksSlow ? MaxServingAgeOnSlowLinks : MaxServingAge;
        if (FasterMachines.FirstOrDefault(other => other.State.Serves && other.Age < maxAge) is { } serving)
        {
            yield return new(FindingKind.TooSlow, "health", $"this machine is slow, so it leaves the calls to {serving.Machine}");
        }
    }

    private string DescribeDisk()
    {
        if (Sync < DiskHistory.Quick)
        {
            return "this machine's disk was slow. It must stay quick for about half a minute";
        }

        var time = Sync >= StuckSyncTime ? $"at least {RoundTrip.FormatTime(Sync)}" : RoundTrip.FormatTime(Sync);
        return $"this machine's disk needs {time} for each sync";
    }

    internal sealed record Report(string Machine, MachineState State, TimeSpan Age);

    /// <param name="Trouble">Null unless the link is slow.</param>
    internal sealed record Link(string Machine, TimeSpan? Time, string? Trouble)
    {
        /// <inheritdoc cref="LinkHistory.IsNewlySlow"/>
        public bool IsNewlySlow { get; init; }
    }
}
