using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Names what makes a cluster's quorum and custody weaker than they look.</summary>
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

            string[] undecided =
            [
                .. hsms.Where(hsm => hsm.IsServing && ProtectionOffer.IsForProduction(hsm.Cluster, hsm.RootOfTrust))
                    .SelectMany(hsm => hsm.Report.Module.UndecidedProtections ?? [])
                    .Distinct(),
            ];
            if (undecided is not [])
            {
                yield return new(
                    FindingKind.ProtectionsUndecided,
                    hsms.Key,
                    $"{hsms.Key} lacks protections that its admins have neither accepted nor declined: {string.Join(", ", undecided)}",
                    OwnCommand.Of(ProtectionOffer.Command, "--dir", status.Directory, "--cluster", hsms.Key)
                );
            }
        }
    }
}
