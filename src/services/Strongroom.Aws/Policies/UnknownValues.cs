using System.Collections.Frozen;

namespace Strongroom.Aws.Policies;

/// <summary>
/// Rewrites statements for a forecast, in which some condition keys have no known value yet. The result can allow more than the original
/// statements. So it must never decide a real call.
/// </summary>
internal static class UnknownValues
{
    private static readonly FrozenSet<string> CallerKeys = ParseKeySet(
        "aws:PrincipalAccount aws:PrincipalArn aws:PrincipalIsAWSService aws:PrincipalType aws:username kms:CallerAccount "
            + "aws:MultiFactorAuthPresent aws:ViaAWSService kms:GrantIsForAWSResource aws:RequestedRegion aws:ResourceAccount"
    );

    private static readonly FrozenSet<string> OriginKeys = ParseKeySet(
        "aws:CurrentTime aws:EpochTime aws:SecureTransport aws:SourceIp aws:TokenIssueTime aws:UserAgent"
    );

    private static readonly FrozenSet<string> KmsKeyPropertyKeys = ParseKeySet(
        "kms:KeySpec kms:CustomerMasterKeySpec kms:KeyUsage kms:CustomerMasterKeyUsage kms:KeyOrigin kms:MultiRegion kms:MultiRegionKeyType "
            + "kms:ResourceAliases kms:TrailingDaysWithoutKeyUsage"
    );

    private static readonly FrozenSet<string> ActionSpecificKeys = ParseKeySet("kms:GrantIsForAWSResource kms:TrailingDaysWithoutKeyUsage");

    public static Statement[] Rewrite(IEnumerable<Statement> statements, Outlook outlook) =>
        [
            .. from statement in statements
            let knownPart = WithoutUnknown(statement, outlook)
            let isFullyKnown = ReferenceEquals(knownPart, statement)
            where isFullyKnown || KeepsUndecided(statement, outlook)
            where !(outlook.IgnoresActions && statement.IsDenial) // A Deny may apply to only some actions.
            select outlook.IgnoresActions ? knownPart with { Actions = ["*"], ExceptActions = false } : knownPart,
        ];

    /// <summary>Describes the conditions with unknown values in the statements that can apply to a request.</summary>
    public static IEnumerable<string> Describe(IEnumerable<Statement> statements, Outlook outlook, PolicyRequest request) =>
        from statement in statements
        let knownPart = WithoutUnknown(statement, outlook)
        where !ReferenceEquals(knownPart, statement) && knownPart.AppliesTo(request)
        let undecided = statement.Conditions.Except(knownPart.Conditions)
        let conditionTexts = undecided.Select(condition => condition.Words + DescribeKnownValues(condition, outlook, request))
        let verb = statement.ExceptResources ? "is not" : "is"
        let isResourceKnown = knownPart.Resources == statement.Resources
        let resourceTexts = isResourceKnown ? [] : new[] { $"the key {verb} {string.Join(" or ", statement.Resources)}" }
        select $"{(statement.IsDenial ? "not if" : "if")} {string.Join(" and ", conditionTexts.Concat(resourceTexts))}";

    // Whether to keep a statement that depends on unknown values. The worst case keeps a Deny, unless the outlook
    // ignores such denials. The best case keeps an Allow.
    private static bool KeepsUndecided(Statement statement, Outlook outlook) =>
        statement.IsDenial ? outlook is { IsWorst: true, IgnoresOpenDenials: false } : !outlook.IsWorst;

    // A condition can compare an unknown value with a known one, such as a tag of the key. Describes the known ones.
    private static string DescribeKnownValues(Condition condition, Outlook outlook, PolicyRequest request) =>
        string.Concat(
            from key in condition.Keys.Distinct()
            where IsKnown(key, outlook)
            select request.Context.GetValueOrDefault(key) is [_, ..] values ? $" ({key} is \"{string.Join("\", \"", values)}\")" : $" ({key} is missing)"
        );

    // Drops the conditions and resources that depend on unknown values. Returns the same object if there are none.
    private static Statement WithoutUnknown(Statement statement, Outlook outlook)
    {
        bool AreKnown(IEnumerable<string> keys) => keys.All(key => IsKnown(key, outlook));
        var conditions = Array.FindAll(statement.Conditions, condition => AreKnown(condition.Keys));
        var isResourceDecidable =
            (outlook.Known.HasFlag(Known.Arn) && AreKnown(statement.Resources.SelectMany(Wildcards.VariablesOf)))
            || (!statement.ExceptResources && statement.Resources.Contains("*"));
        if (!isResourceDecidable)
        {
            return statement with { Conditions = conditions, Resources = ["*"], ExceptResources = false };
        }

        var areAllKnown = conditions.Length == statement.Conditions.Length;
        return areAllKnown ? statement : statement with { Conditions = conditions };
    }

    private static bool IsKnown(string key, Outlook outlook)
    {
        // Across all calls of a user, the MFA key is unknown, because only calls with temporary credentials have it.
        var coversAllCalls = outlook.Action is not null || outlook.IsForAllActions;
        if (coversAllCalls && key.Equals("aws:MultiFactorAuthPresent", StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        if (outlook.IsForAllActions && ActionSpecificKeys.Contains(key))
        {
            return false;
        }

        // A key that the action never has is known to be missing.
        bool IsNeverSet() => outlook.Action is { } action && PolicyAction.All.GetValueOrDefault(action)?.CanHave(key) == false;
        return IsKnown(key, outlook.Known) || IsNeverSet();
    }

    // Whether the value of a condition key follows from the parts of the request that are known.
    private static bool IsKnown(string key, Known knownParts) =>
        CallerKeys.Contains(key)
        || (knownParts.HasFlag(Known.Session) && key.Equals("aws:userid", StringComparison.OrdinalIgnoreCase))
        || (knownParts.HasFlag(Known.Alias) && key.Equals("kms:RequestAlias", StringComparison.OrdinalIgnoreCase))
        || (knownParts.HasFlag(Known.EncryptionContext) && key.StartsWith("kms:EncryptionContext", StringComparison.OrdinalIgnoreCase))
        || ConditionKeys.IsAlwaysAbsent(key)
        || (knownParts.HasFlag(Known.Origin) && OriginKeys.Contains(key))
        || (knownParts.HasFlag(Known.Resource) && (KmsKeyPropertyKeys.Contains(key) || key.StartsWith("aws:ResourceTag/", StringComparison.OrdinalIgnoreCase)));

    private static FrozenSet<string> ParseKeySet(string names) => names.Split(' ').ToFrozenSet(StringComparer.OrdinalIgnoreCase);
}
