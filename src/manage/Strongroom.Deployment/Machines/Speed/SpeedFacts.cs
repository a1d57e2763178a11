using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Machines.Speed;

/// <summary>What this machine has measured of its disk and its links, and what follows from it.</summary>
/// <param name="Links">To the machines that answer.</param>
internal sealed record SpeedFacts(TimeSpan Sync, bool IsDiskSlow, SpeedFacts.Link[] Links)
{
    // Changes time out at this speed, so it is a fault even if all machines have it.
    private static readonly TimeSpan Stuck = TimeSpan.FromSeconds(1);

    /// <summary>The reports of the other machines, by their names. They are read only while this one is slow.</summary>
    public IReadOnlyDictionary<string, MachineState> Others { get; init; } = new Dictionary<string, MachineState>();

    /// <summary>A slow link to only one machine is rather that machine's fault.</summary>
    public bool AreLinksSlow => Links is not [] && Links.All(link => link.Trouble is not null);

    public MachineSpeed Speed => new(Sync, IsDiskSlow || AreLinksSlow);

    /// <summary>The machines that are clearly faster than this slow one, the fastest first. They never call this one faster, so no decision flaps.</summary>
    public IEnumerable<string> Faster =>
        from other in Others
        where Speed.IsSlow && other.Value.Speed is { IsSlow: false } speed && (AreLinksSlow || 2 * speed.Sync < Sync)
        orderby other.Value.Speed!.Sync
        select other.Key;

    public IEnumerable<Finding> Diagnose()
    {
        var isSlowest = Faster.Any();
        if (IsDiskSlow)
        {
            var kind = isSlowest || Sync >= Stuck ? FindingKind.DiskSlow : FindingKind.ClusterSlow;
            yield return new(kind, "disk", $"this machine's disk needs {RoundTrip.TextOf(Sync)} for each sync");
        }

        if (AreLinksSlow)
        {
            var troubles = string.Join(", and ", Links.Select(link => link.Trouble));
            yield return new(isSlowest ? FindingKind.LinkSlow : FindingKind.ClusterSlow, "network", $"this machine's network is slow: {troubles}");
        }

        if (Faster.FirstOrDefault(name => Others[name].Serves) is { } serving)
        {
            yield return new(FindingKind.TooSlow, "health", $"this machine is slow, so it leaves the calls to {serving}");
        }
    }

    /// <param name="Trouble">Null unless the link is slow.</param>
    internal sealed record Link(string Machine, TimeSpan? Time, string? Trouble);
}
