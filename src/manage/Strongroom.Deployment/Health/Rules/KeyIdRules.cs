using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Names the key pairs that share an empty id with another pair of their owner.</summary>
internal static class KeyIdRules
{
    public static IEnumerable<Finding> Find(DeploymentStatus status) =>
        from hsm in status.Hsms
        from owner in hsm.Report.Module.KeysWithoutId
        group owner by hsm.Cluster into owners
        let named = owners.DistinctBy(owner => owner.Key).Select(owner => $"{owner.Key}: {string.Join(", ", owner.Value)}")
        select new Finding(
            FindingKind.KeysWithoutId,
            owners.Key,
            $"{owners.Key} has private keys that share an empty id, among them {string.Join("; ", named.Order(StringComparer.Ordinal))}"
        );
}
