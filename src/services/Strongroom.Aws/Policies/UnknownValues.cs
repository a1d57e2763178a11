using System.Collections.Frozen;

namespace Strongroom.Aws.Policies;

/// <summary>
/// Rewrites statements for a forecast, in which some condition keys have no known value yet. The result allows everything that the original
/// statements could allow. So it must never decide a real call.
/// </summary>
internal static class UnknownValues
{
    private static readonly FrozenSet<string> OfCaller = Names(
        "aws:PrincipalAccount aws:PrincipalArn aws:PrincipalIsAWSService aws:PrincipalType aws:username kms:CallerAccount "
            + "aws:MultiFactorAuthPresent aws:ViaAWSService kms:GrantIsForAWSResource aws:RequestedRegion aws:ResourceAccount"
    );

    private static readonly FrozenSet<string> OfOrigin = Names(
        "aws:CurrentTime aws:EpochTime aws:SecureTransport aws:SourceIp aws:TokenIssueTime aws:UserAgent"
    );

    private static readonly FrozenSet<string> OfKey = Names(
        "kms:KeySpec kms:CustomerMasterKeySpec kms:KeyUsage kms:CustomerMasterKeyUsage kms:KeyOrigin kms:MultiRegion kms:MultiRegionKeyType "
            + "kms:ResourceAliases kms:TrailingDaysWithoutKeyUsage"
    );

    public static Statement[] Widen(IEnumerable<Statement> statements, Known known) =>
        [
            .. from statement in statements
            let conditions = Array.FindAll(statement.Conditions, condition => condition.Keys.All(key => IsKnown(key, known)))
            let hasResource = (known.HasFlag(Known.Arn) && statement.Resources.SelectMany(Wildcards.VariablesOf).All(key => IsKnown(key, known)))
                || (!statement.ExceptResources && statement.Resources.Contains("*"))
            where !statement.IsDenial || (hasResource && conditions.Length == statement.Conditions.Length)
            select statement with
            {
                Conditions = conditions,
                Resources = hasResource ? statement.Resources : ["*"],
                ExceptResources = hasResource && statement.ExceptResources,
            },
        ];

    private static bool IsKnown(string key, Known known) =>
        OfCaller.Contains(key)
        || (known.HasFlag(Known.Session) && key.Equals("aws:userid", StringComparison.OrdinalIgnoreCase))
        || ConditionKeys.IsAlwaysAbsent(key)
        || (known.HasFlag(Known.Origin) && OfOrigin.Contains(key))
        || (known.HasFlag(Known.Resource) && (OfKey.Contains(key) || key.StartsWith("aws:ResourceTag/", StringComparison.OrdinalIgnoreCase)));

    private static FrozenSet<string> Names(string names) => names.Split(' ').ToFrozenSet(StringComparer.OrdinalIgnoreCase);
}
