using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Services;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.Iam;

/// <summary>
/// Compares two key policies: which users and roles gain or lose which permissions. It asks the engine that decides real calls, but without grants,
/// and without the values of the key's and the request's own condition keys.
/// </summary>
internal static class KeyPolicyPreview
{
    // These operations are not about one key, or have no permission with their own name.
    private static readonly string[] Others =
    [
        "CreateKey",
        "CreateKeyWithId",
        "GenerateRandom",
        "ListAliases",
        "ListKeyDetails",
        "ListKeys",
        "ListRetirableGrants",
        "ReceiveKey",
        "ReEncrypt",
        "ReplaceKeyPolicy",
        "RestoreRecords",
        "SendKey",
    ];

    private static readonly string[] Actions =
    [
        .. ServiceModel
            .Kms.Operations.Keys.Where(name => !name.Contains("CustomKeyStore", StringComparison.Ordinal))
            .Except(Others)
            .Concat(["ReEncryptFrom", "ReEncryptTo"])
            .Order(StringComparer.Ordinal),
    ];

    /// <exception cref="AwsException">The proposed policy is not valid.</exception>
    public static JsonObject Of(AwsCall call, KnownIdentities known, DateTimeOffset now)
    {
        var (record, account, arn) = (known.Record, call.Caller.AccountId, call.Input.Text("KeyArn"));
        var (current, proposed) = Parse(call);
        if (proposed.Principals.Where(principal => !record.HasPrincipal(principal)).ToArray() is [_, ..] unknown)
        {
            throw new AwsException("MalformedPolicyDocumentException", $"These principals do not exist: {string.Join(", ", unknown)}");
        }

        var changes =
            from caller in record
                .Users.Select(user => new Caller(user.Account, user.Arn, user.Id))
                .Concat(record.AllRoles().Select(role => RoleSessions.CallerOf(role, "preview")))
            where caller.AccountId == account
            let before = Allowed(caller, current)
            let after = Allowed(caller, proposed)
            where !before.SequenceEqual(after)
            select new JsonObject
            {
                ["Principal"] = caller.PrincipalArn,
                ["Gains"] = Names(after.Except(before)),
                ["Loses"] = Names(before.Except(after)),
            };

        var stranger = new Caller("000000000000", "arn:aws:iam::000000000000:user/stranger", "AIDASTRANGER");
        return new JsonObject
        {
            ["Changes"] = Members.Array(changes),
            ["OtherAccounts"] = Members.Array(OtherAccounts(proposed, account)),
            ["IsPublic"] = Allowed(stranger, proposed, Decision.Allowed).Length > 0,
            ["LocksOut"] = !Allowed(call.Caller, proposed).Contains("PutKeyPolicy"),
        };

        string[] Allowed(Caller caller, ResourcePolicy policy, Decision? own = null)
        {
            var context = ConditionKeys.Of(caller, call.Region, "", isSecure: true, now);
            (context["kms:CallerAccount"], context["aws:ResourceAccount"]) = ([caller.AccountId], [account]);
            var any = new PolicyRequest("", arn, context);
            return Array.FindAll(Actions, action =>
            {
                var request = any with { Action = $"kms:{action}" };
                return policy.Decide(caller, request).Allows(own ?? Policy.Decide(known.PoliciesOf(caller), request), caller.AccountId == account);
            });
        }
    }

    // Conditions can be true in some request, and denials can have exceptions. So this lists all that a statement could allow to another account.
    private static IEnumerable<JsonObject> OtherAccounts(ResourcePolicy policy, string account) =>
        from statement in policy.Statements
        where !statement.IsDenial && !Array.Exists(statement.Conditions, condition => condition.AdmitsOnly(account))
        let widest = statement with
        {
            Conditions = [],
            Resources = ["*"],
            ExceptResources = false,
        }
        from principal in statement.Principals!.Names
        where principal != account && principal.Split(':').ElementAtOrDefault(4) != account
        from action in Actions
        where widest.AppliesTo(PolicyRequest.WithoutValues($"kms:{action}", "*"))
        group action by principal into allowed
        select new JsonObject { ["Principal"] = allowed.Key, ["Actions"] = Names(allowed.Distinct()) };

    private static (ResourcePolicy Current, ResourcePolicy Proposed) Parse(AwsCall call)
    {
        try
        {
            return (
                ResourcePolicy.Parse(call.Input.Text("Current"), ResourcePolicy.MaxKeyPolicyLength),
                ResourcePolicy.Parse(call.Input.Text("Proposed"), ResourcePolicy.MaxKeyPolicyLength).RequireNew()
            );
        }
        catch (PolicyException malformed)
        {
            throw new AwsException("MalformedPolicyDocumentException", malformed.Message);
        }
    }

    private static JsonArray Names(IEnumerable<string> names) => Members.Array(names.Select(name => (JsonNode)name));
}
