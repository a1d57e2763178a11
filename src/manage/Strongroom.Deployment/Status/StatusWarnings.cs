using Strongroom.Deployment.Forks;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Reporting;

namespace Strongroom.Deployment.Status;

/// <summary>The warnings that both <c>status</c> and <c>doctor</c> print.</summary>
public static class StatusWarnings
{
    public static IEnumerable<DoctorFinding> Find(DeploymentStatus status) =>
        [
            .. OfFullLogs(status),
            .. OlderPrograms.Find(status, InstalledPrograms.Version),
            .. LaggingKmsServers.Find(status),
            .. NearLimits.Find(status),
            .. RepositoryCheck.FindWarnings(new Layout(status.Directory), status.Hsms.Where(hsm => hsm.IsServing).Select(hsm => hsm.Id)),
            .. OfAuditReceivers(status),
            .. status.Settings,
        ];

    internal static IEnumerable<DoctorFinding> OfFullLogs(DeploymentStatus status) =>
        from hsm in status.Hsms
        where hsm.HasFullLog
        select new DoctorFinding(
            $"{hsm.Hsm} uses no key, because its audit log is full or can't be written",
            "Check the log's disk. If it has space, raise capacityMiB, or make room as docs/operate/audit.md describes.",
            IsFault: true
        )
        {
            Summary = $"The audit log of {hsm.Hsm} is full.",
        };

    public static IEnumerable<DoctorFinding> OfAuditReceivers(DeploymentStatus status) =>
        from hsm in status.Hsms
        from receiver in HsmMetrics.FailingReceivers(hsm.Counters)
        select new DoctorFinding(
            $"{hsm.Hsm} can't send its audit log to the receiver {receiver}, and keeps trying",
            $"To see the cause, run:\n    {OwnCommand.Of("logs", "--dir", status.Directory, "--hsm", hsm.Hsm)}"
        )
        {
            Summary = $"The audit log of {hsm.Hsm} does not reach a receiver.",
        };
}
