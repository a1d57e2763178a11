using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Names the trusted keys that the HSMs would not accept now.</summary>
internal static class TrustedKeyRules
{
    public static IEnumerable<Finding> Find(DeploymentStatus status) =>
        from hsm in status.Hsms
        from key in hsm.Report.Module.OlderTrustedKeys
        group key by hsm.Cluster into keys
        select new Finding(
            FindingKind.OlderTrustedKey,
            keys.Key,
            $"{keys.Key} has trusted keys that somebody may know or may have used for more than key wrap, or that may not unwrap: {string.Join(", ", keys.Distinct().Order(StringComparer.Ordinal))}"
        );
}
