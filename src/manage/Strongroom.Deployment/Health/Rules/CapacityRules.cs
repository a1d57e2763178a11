using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rules for resources that can run out: connections, the audit log's space, users and approvers.</summary>
internal static class CapacityRules
{
    // The alerts that read an HSM's own metrics have the same thresholds.
    private const double LimitWarningRatio = 0.9;
    private const double LogWarningRatio = 0.8;
    private const ulong MinSpareUsers = 20;

    public static IEnumerable<Finding> Find(DeploymentStatus status) =>
        [.. CheckLimits(status), .. status.Hsms.SelectMany(CheckAuditLog), .. status.Hsms.SelectMany(CheckUsers)];

    private static IEnumerable<Finding> CheckLimits(DeploymentStatus status) =>
        from limit in LimitStatus.All(status)
        where limit.Used >= limit.Max * LimitWarningRatio
        select new Finding(
            FindingKind.LimitNear,
            limit.Of,
            $"{limit.Of}: {limit.Used} of {limit.Max} {limit.Name} are in use. Since the start, {limit.Evicted} idle ones were dropped and {limit.Refused} new ones were refused"
        );

    private static IEnumerable<Finding> CheckAuditLog(HsmStatus hsm)
    {
        if (hsm.HasFullLog)
        {
            yield break;
        }

        var used = hsm.Report.Module.Audit.UsedBytes;
        var capacity = hsm.Report.Module.Audit.CapacityBytes;
        if (hsm.Report.Module.Audit.IsSkipping)
        {
            yield return new(
                FindingKind.AuditLogSkipping,
                hsm.Hsm,
                $"{hsm.Hsm} uses keys without logging that, because its audit log has no room or can't be written"
            );
        }
        else if (used > capacity * LogWarningRatio)
        {
            yield return new(FindingKind.AuditLogFilling, hsm.Hsm, $"the audit log of {hsm.Hsm} has used {used >> 20} of {capacity >> 20} MiB");
        }
    }

    private static IEnumerable<Finding> CheckUsers(HsmStatus hsm)
    {
        var users = hsm.Report.Module.Users;
        var max = hsm.Report.Module.MaxUsers;
        if (users + MinSpareUsers > max)
        {
            yield return new(FindingKind.UsersNearLimit, hsm.Cluster, $"{hsm.Cluster} has {users} of at most {max} users");
        }

        var approvers = hsm.Report.Module.Approvals.Approvers;
        var needed = hsm.Report.Module.Approvals.Needed;
        if (needed > 1 && approvers <= needed)
        {
            yield return new(
                FindingKind.FewApprovers,
                hsm.Cluster,
                $"only {Plural.Of(approvers ?? 0, "admin")} of {hsm.Cluster} can approve, and changes need {needed}. "
                    + "If one approval key is lost, nobody can make those changes"
            );
        }
    }
}
