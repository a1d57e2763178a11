using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Services;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.Iam;

/// <summary>
/// Lists the users and roles that a key policy admits, or those that gain or lose permissions by a proposed policy. It asks the engine that decides
/// real calls, without grants. It asks twice: once without values for the conditions on the key and the request, and once as if they were met.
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
            .Kms.Operations.Keys.Where(name => !name.Contains("CustomKeyStore", StringComparison.Ordinal) && !name.Contains("Kmip", StringComparison.Ordinal))
            .Except(Others)
            .Concat(["ReEncryptFrom", "ReEncryptTo"])
            .Order(StringComparer.Ordinal),
    ];

    /// <exception cref="AwsException">The proposed policy is not valid.</exception>
    public static JsonObject Of(AwsCall call, KnownIdentities known, DateTimeOffset now)
    {
        var (record, account, arn) = (known.Record, call.Caller.AccountId, call.Input.Text("KeyArn"));
        var (current, proposed) = Parse(call);
        var callers = record
            .Users.Select(user => new Caller(user.Account, user.Arn, user.Id))
            .Concat(record.AllRoles().Select(role => RoleSessions.CallerOf(role, "preview")))
            .Where(caller => caller.AccountId == account)
            .OrderBy(caller => caller.PrincipalArn, StringComparer.Ordinal);
        if (proposed is null)
        {
            var access =
                from caller in callers
                let possible = Possible(caller, current)
                where possible.Length > 0
                select new JsonObject
                {
                    ["Principal"] = caller.PrincipalArn,
                    ["Actions"] = Names(possible),
                    ["Conditional"] = Names(possible.Except(Allowed(caller, current))),
                };
            return new JsonObject { ["Access"] = Members.Array(access), ["OtherAccounts"] = Members.Array(OtherAccounts(current, account)) };
        }

        if (proposed.Principals.Where(principal => !record.HasPrincipal(principal)).ToArray() is [_, ..] unknown)
        {
            throw new AwsException("MalformedPolicyDocumentException", $"These principals do not exist: {string.Join(", ", unknown)}");
        }

        var changes =
            from caller in callers
            let before = (Plain: Allowed(caller, current), Possible: Possible(caller, current))
            let after = (Plain: Allowed(caller, proposed), Possible: Possible(caller, proposed))
            let gains = after.Plain.Except(before.Plain).Union(after.Possible.Except(before.Possible)).ToArray()
            let loses = before.Plain.Except(after.Plain).Union(before.Possible.Except(after.Possible)).ToArray()
            where gains.Length + loses.Length > 0
            select new JsonObject
            {
                ["Principal"] = caller.PrincipalArn,
                ["Gains"] = Names(gains),
                ["Loses"] = Names(loses),
            };
        var stranger = new Caller("999999999999", "arn:aws:iam::999999999999:user/stranger", "AIDASTRANGER");
        return new JsonObject
        {
            ["Changes"] = Members.Array(changes),
            ["OtherAccounts"] = Members.Array(OtherAccounts(proposed, account)),
            ["IsPublic"] = Allowed(stranger, proposed, Decision.Allowed).Length > 0,
            ["LocksOut"] = !Allowed(call.Caller, proposed).Contains("PutKeyPolicy"),
        };

        string[] Possible(Caller caller, ResourcePolicy policy)
        {
            var given = caller.RoleArn is null ? Known.Arn | Known.Session : Known.Arn;
            return Allowed(caller, policy.Widen(given), policies: [Policy.Widen(known.PoliciesOf(caller), given)]);
        }

        string[] Allowed(Caller caller, ResourcePolicy policy, Decision? own = null, Policy[]? policies = null)
        {
            var context = ConditionKeys.Of(caller, call.Region, "", isSecure: true, now);
            (context["kms:CallerAccount"], context["aws:ResourceAccount"]) = ([caller.AccountId], [account]);
            var any = new PolicyRequest("", arn, context);
            return Array.FindAll(Actions, action =>
            {
                var request = any with { Action = $"kms:{action}" };
                return policy.Decide(caller, request).Allows(own ?? Policy.Decide(policies ?? known.PoliciesOf(caller), request), caller.AccountId == account);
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

    private static (ResourcePolicy Current, ResourcePolicy? Proposed) Parse(AwsCall call)
    {
        try
        {
            return (
                ResourcePolicy.Parse(call.Input.Text("Current"), ResourcePolicy.MaxKeyPolicyLength),
                call.Input.OptionalText("Proposed") is { } text ? ResourcePolicy.Parse(text, ResourcePolicy.MaxKeyPolicyLength).RequireNew() : null
            );
        }
        catch (PolicyException malformed)
        {
            throw new AwsException("MalformedPolicyDocumentException", malformed.Message);
        }
    }

    private static JsonArray Names(IEnumerable<string> names) => Members.Array(names.Select(name => (JsonNode)name));
}
