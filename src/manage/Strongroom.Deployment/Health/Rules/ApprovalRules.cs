using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Names what makes a cluster's quorum weaker than it looks.</summary>
internal static class ApprovalRules
{
    public static IEnumerable<Finding> Find(DeploymentStatus status)
    {
        foreach (var hsms in status.Hsms.GroupBy(hsm => hsm.Cluster))
        {
            var approvals = hsms.Select(hsm => hsm.Report.Module.Approvals).ToArray();
            string[] sharingUsers = [.. approvals.SelectMany(approval => approval.SharingUsers).Distinct().Order(StringComparer.Ordinal)];
            if (sharingUsers is not [])
            {
                yield return new(
                    FindingKind.SharedApprovalKey,
                    hsms.Key,
                    $"these users of {hsms.Key} have an approval key that another user has too: {string.Join(", ", sharingUsers)}"
                );
            }

            // AreNamed is null on an HSM that is too old to have this setting.
            if (approvals.Any(approval => approval is { Needed: > 1, AreNamed: false }))
            {
                yield return new(
                    FindingKind.UnnamedApprovals,
                    hsms.Key,
                    $"{hsms.Key} accepts quorum tokens that don't name their act, so a requester can use them for another change"
                );
            }
        }
    }
}
