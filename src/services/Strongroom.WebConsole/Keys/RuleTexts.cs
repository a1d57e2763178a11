using Strongroom.Deployment.Clusters.KeyRules;

namespace Strongroom.WebConsole.Keys;

/// <summary>Key rules in words.</summary>
internal static class RuleTexts
{
    public static string NameOf(string demand) =>
        demand switch
        {
            KeyRule.RotationName => "Rotation",
            KeyRule.NonExtractableName => "Only in the HSMs",
            KeyRule.SecondApproverName => "Second approver",
            _ => demand,
        };

    public static Html Of(KeyRule rule) =>
        Facts(
            (NameOf(KeyRule.RotationName), rule.RotateWithinDays is { } days ? H($"Key material must be at most {Count(days, "day")} old.") : null),
            (NameOf(KeyRule.NonExtractableName), When(rule.NonExtractable, "Keys must never exist outside the HSMs.")),
            (NameOf(KeyRule.SecondApproverName), When(rule.SecondApprover, "Changes to keys, users and settings must need two approvals.")),
            ("Exceptions", Join(rule.Except.Select(Id)))
        );
}
