using System.Text.Json.Serialization;
using Strongroom.Metrics;

namespace Strongroom.Deployment.Hsms;

/// <summary>The state of an HSM, as the supervisor and the HSM itself report it.</summary>
/// <param name="Cause">Why it does not serve, or why it can't read its cluster's store. Otherwise empty.</param>
/// <param name="RootOfTrust">One of <see cref="RootsOfTrust.All"/>.</param>
/// <param name="Address">The address at which it serves applications.</param>
/// <param name="Ceremony">The folder of the roots that certified it; null for DIR/ceremony.</param>
/// <param name="IsSupervised">Whether a supervisor reports it.</param>
/// <param name="Pid">Its process id; 0 if it does not run.</param>
/// <param name="Starts">How often its supervisor has started it.</param>
/// <param name="Sequence">The sequence number of the cluster's store.</param>
/// <param name="UptimeSeconds">The seconds since its process started.</param>
/// <param name="Report"><see cref="HsmReport.None"/> if it has not answered.</param>
public sealed record HsmStatus(
    string Hsm,
    string Cluster,
    HsmRunState State,
    string Cause,
    string RootOfTrust,
    string Address,
    string? Ceremony,
    bool IsSupervised,
    int Pid,
    int Starts,
    ulong Epoch,
    ulong Sequence,
    ulong UptimeSeconds,
    HsmReport Report
)
{
    [JsonIgnore]
    public HsmId Id => HsmId.Parse(Hsm);

    /// <summary>Whether it counts as down only because its process has not answered. It may be slow.</summary>
    public bool IsSilent { get; init; }

    /// <summary>Whether it is new, and other HSMs on this machine must admit it to their cluster.</summary>
    public bool JoinsHere { get; init; }

    /// <summary>Whether it must join a cluster that has no other HSM on this machine.</summary>
    public bool JoinsFromElsewhere { get; init; }

    /// <summary>The address in hsm.json, at which it serves after its next start. Null if it already serves there.</summary>
    public string? NextAddress { get; init; }

    /// <summary>
    /// Whether applications can use it. Without its store, it refuses logins and changes. If the cluster has other HSMs, it soon refuses everything.
    /// </summary>
    public bool IsServing => State == HsmRunState.Active && Cause.Length == 0;

    /// <summary>Whether it refuses every use of a key, because it can't log that. Admins can still use it.</summary>
    [JsonIgnore]
    public bool HasFullLog => Report.Module.Audit.IsRefusing;

    /// <summary>The successful uses of keys since its process started. Null if it has not answered.</summary>
    public ulong? Operations => Report.Version is null ? null : Report.Module.Operations;
}
