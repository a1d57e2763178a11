using Strongroom.Deployment.Forks;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Reporting;

namespace Strongroom.Deployment.Status;

/// <summary>The warnings that both <c>status</c> and <c>doctor</c> print.</summary>
public static class StatusWarnings
{
    public static IEnumerable<DoctorFinding> Find(DeploymentStatus status) =>
        [
            .. OlderPrograms.Find(status, InstalledPrograms.Version),
            .. LaggingKmsServers.Find(status),
            .. NearLimits.Find(status),
            .. RepositoryCheck.FindWarnings(new Layout(status.Directory), status.Hsms.Where(hsm => hsm.IsServing).Select(hsm => hsm.Id)),
            .. OfAuditReceivers(status),
            .. status.Settings,
        ];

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
