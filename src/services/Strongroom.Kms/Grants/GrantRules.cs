using Strongroom.Aws.Policies;
using Strongroom.Kms.Access;

namespace Strongroom.Kms.Grants;

/// <summary>Decides what grants allow.</summary>
internal static class GrantRules
{
    /// <summary>Whether a grant allows the caller an operation.</summary>
    /// <param name="context">The encryption context of the data. Null if the operation has none; then constraints have no effect.</param>
    /// <param name="ownDecision">What the caller's own policies say. A grant to a whole account needs Allowed.</param>
    public static bool Allow(KeyGrants grants, AwsCall call, string operation, EncryptionContext? context, Decision ownDecision)
    {
        if (grants.ById.IsEmpty)
        {
            return false;
        }

        var toCaller = ArnsOf(call.Caller).SelectMany(arn => FindCandidates(grants, arn, context));
        return toCaller.Any(grant => IsFor(grant, call.Caller) && Covers(grant, operation, context))
            || (ownDecision == Decision.Allowed && ToAccount().Any(grant => Covers(grant, operation, context)));

        IEnumerable<GrantRecord> ToAccount() => FindCandidates(grants, $"arn:aws:iam::{call.Caller.AccountId}:root", context);
    }

    /// <summary>
    /// A caller whose right to create grants comes only from a grant can pass on only what that grant lets it do itself, under
    /// constraints that are the same or stricter.
    /// </summary>
    /// <exception cref="AwsException">AccessDeniedException: the new grant allows more than that.</exception>
    public static void CheckDelegation(KeyGrants grants, KnownKey key, AwsCall call, GrantRecord newGrant)
    {
        var account = $"arn:aws:iam::{call.Caller.AccountId}:root";
        var callersGrants = ArnsOf(call.Caller).Append(account).SelectMany(grants.ForGrantee);
        if (!KeyAccess.IsAllowedWithoutGrant(call, "CreateGrant", key) && !callersGrants.Any(PermitsNewGrant))
        {
            throw call.Rights.Denied(
                "kms:CreateGrant",
                key.Arn,
                "because the new grant allows more than the caller may do by the grant that lets it create grants"
            );
        }

        bool PermitsNewGrant(GrantRecord grant) =>
            IsFor(grant, call.Caller)
            && grant.Operations.Contains("CreateGrant")
            && newGrant.Operations.All(operation => MayPassOn(grant, operation))
            && KeepsConstraintsOf(grant);

        bool MayPassOn(GrantRecord grant, string operation) =>
            grant.Operations.Contains(operation) && MayUse(call, operation, key, needsOwnPolicy: grant.Grantee == account);

        bool KeepsConstraintsOf(GrantRecord grant) =>
            (grant.ContextEquals is null || IsSameContext(grant.ContextEquals, newGrant.ContextEquals))
            && (grant.ContextSubset is null || (newGrant.RequiredContext is { } entries && Includes(entries, grant.ContextSubset)));
    }

    public static bool IsSameContext(Dictionary<string, string>? first, Dictionary<string, string>? second)
    {
        if (first is null || second is null)
        {
            return first is null && second is null;
        }

        return first.Count == second.Count && Includes(first, second) && Includes(second, first);
    }

    /// <summary>Whether the grant is for this caller, and not for an earlier user with the same name.</summary>
    public static bool IsFor(GrantRecord grant, Caller caller) => grant.GranteeId is null || caller.Is(grant.GranteeId);

    // Whether policies let a grant take effect. No policy may deny the operation. If the grant is for a whole account,
    // the caller's own policy must also allow it.
    private static bool MayUse(AwsCall call, string operation, KnownKey key, bool needsOwnPolicy)
    {
        var (byCaller, byKey) = KeyAccess.Decide(call, $"kms:{operation}", key);
        return !byKey.IsDenied && (needsOwnPolicy ? byCaller == Decision.Allowed : byCaller != Decision.Denied);
    }

    private static bool Covers(GrantRecord grant, string operation, EncryptionContext? context) =>
        grant.Operations.Contains(operation) && (context is null || MeetsConstraints(grant, context.Entries));

    private static bool MeetsConstraints(GrantRecord grant, Dictionary<string, string> context) =>
        (grant.ContextEquals is null || IsSameContext(context, grant.ContextEquals)) && (grant.ContextSubset is null || Includes(context, grant.ContextSubset));

    // A grant can be for a role, or for one session of a role.
    private static string[] ArnsOf(Caller caller) => caller.RoleArn is { } role ? [role, caller.Arn] : [caller.Arn];

    private static IEnumerable<GrantRecord> FindCandidates(KeyGrants grants, string grantee, EncryptionContext? context) =>
        context is null ? grants.ForGrantee(grantee) : grants.ForGrantee(grantee, context.Entries);

    // As in AWS, the names in a constraint are not case-sensitive, but the values are.
    private static bool Includes(Dictionary<string, string> entries, Dictionary<string, string> wanted) =>
        wanted.All(entry => entries.Any(given => given.Value == entry.Value && string.Equals(given.Key, entry.Key, StringComparison.OrdinalIgnoreCase)));
}
