using Strongroom.Deployment.Reporting;
using Strongroom.Metrics;

namespace Strongroom.Deployment.Status;

/// <summary>Finds the limits on connections, handshakes and instances that an HSM or a server has nearly reached.</summary>
public static class NearLimits
{
    // The alert LimitNearlyReached has the same threshold.
    private const double Near = 0.9;

    /// <summary>Returns all limits of this machine.</summary>
    public static IEnumerable<LimitStatus> All(DeploymentStatus status) =>
        from part in status.Hsms.Select(hsm => (Name: hsm.Hsm, Limits: LimitUse.FindIn(hsm.Counters))).Append(("servers", status.ServerLimits))
        from limit in part.Limits
        select new LimitStatus(part.Name, limit.Name, limit.Used, limit.Max, limit.Evicted, limit.Refused);

    public static IEnumerable<DoctorFinding> Find(DeploymentStatus status) =>
        from limit in All(status)
        where limit.Used >= limit.Max * Near
        select new DoctorFinding(
            $"{limit.Of}: {limit.Used} of {limit.Max} {limit.Name} are in use. Since the start, {limit.Evicted} idle ones were dropped and {limit.Refused} new ones were refused",
            "docs/operate/monitoring.md explains the limits."
        );
}
