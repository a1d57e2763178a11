using System.Security.Cryptography;
using Strongroom.Kms.Access;
using Strongroom.Kms.CryptoOperations;

namespace Strongroom.Kms.Grants;

/// <summary>CreateGrant, ListGrants, ListRetirableGrants, RetireGrant and RevokeGrant.</summary>
internal sealed class GrantOperations(RecordStore records, KmsState state, KeyAccess access, TimeProvider time)
{
    private const int MaxPerKey = 50_000;
    private static readonly string[] OperationsForAnyKey = ["CreateGrant", "RetireGrant", "DescribeKey"];

    public async Task<JsonObject> CreateAsync(AwsCall call, CancellationToken cancel)
    {
        var knownKey = access.Require(call);
        var key = knownKey.Record;
        var newGrant = ReadNewGrant(call, key);
        GrantRules.CheckDelegation(state.GrantsOf(key.Name), knownKey, call, newGrant);
        UseRequest.ThrowIfDryRun(call);
        var lockName = newGrant.Name is null ? newGrant.Path : key.Name.Path; // A named grant must not be added twice.
        var grant = await records.ChangeUnderLockAsync(lockName, Add, cancel);
        return new JsonObject { ["GrantToken"] = GrantTokens.Of(grant), ["GrantId"] = grant.Id };

        GrantRecord Add(ChangeSet set)
        {
            set.RequireKey(key, KeyNeed.Usable);
            var grants = set.State.GrantsOf(key.Name);

            // If a request with a name is repeated, it returns the same grant.
            bool IsRepeatOf(GrantRecord old) => old.Name == newGrant.Name && IsSame(old, newGrant);
            if (newGrant.Name is not null && grants.WithSameSubject(newGrant).Find(IsRepeatOf) is { } existing)
            {
                return existing;
            }

            if (grants.ById.Count >= MaxPerKey)
            {
                throw KmsErrors.LimitExceeded($"A key has at most {MaxPerKey} grants.");
            }

            set.Put(newGrant);
            return newGrant;
        }
    }

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call).Record;
        var grants = state.GrantsOf(key.Name);
        var id = call.Input.OptionalText("GrantId");
        var grantee = PrincipalIn(call.Input, "GranteePrincipal");
        var isForService = call.Input.ContainsKey("GranteeServicePrincipal"); // No grant here has such a grantee.
        var matches = isForService ? [] : Filter(grants, id, grantee);
        var page = Paging.CreatePage(call, "Grants", defaultLimit: 50, matches, grant => grant.Id, grant => Describe(call, grant), most: 100);
        return Task.FromResult(page);
    }

    private static IEnumerable<GrantRecord> Filter(KeyGrants grants, string? id, string? grantee)
    {
        if (id is not null)
        {
            var isMatch = grants.ById.TryGetValue(id, out var named) && (grantee is null || grantee == named.Grantee);
            return isMatch ? [named!] : [];
        }

        return grantee is null ? grants.ById.Values : grants.ForGrantee(grantee).OrderBy(grant => grant.Id, StringComparer.Ordinal);
    }

    public Task<JsonObject> ListRetirableAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require("kms:ListRetirableGrants", "*");
        var principal = PrincipalIn(call.Input, "RetiringPrincipal") ?? throw KmsErrors.Invalid("RetiringPrincipal is required.");
        if (!principal.Contains($"::{call.Caller.AccountId}:", StringComparison.Ordinal))
        {
            throw call.Rights.Denied("kms:ListRetirableGrants", principal, "because the principal is of another account");
        }

        var retirable = state.RetirableBy(call.Region, principal);
        return Task.FromResult(Paging.CreatePage(call, "Grants", defaultLimit: 50, retirable.Next, ShowByName, most: 100));

        // A name has the form KEY/GRANT.
        JsonObject? ShowByName(string name) =>
            name.Split('/') is [var key, var id] && state.GrantsOf(new KeyName(call.Region, key)).ById.TryGetValue(id, out var grant)
                ? Describe(call, grant)
                : null;
    }

    /// <summary>Allowed for the retiring principal, the issuing account, and a grantee who has RetireGrant.</summary>
    public async Task<JsonObject> RetireAsync(AwsCall call, CancellationToken cancel)
    {
        var grant = (call.Input.OptionalText("GrantToken"), call.Input.OptionalText("KeyId"), call.Input.OptionalText("GrantId")) switch
        {
            ({ } token, null, null) => GrantTokens.Find(state, call, token),
            (null, { } key, { } id) => FindById(call, key, id),
            _ => throw KmsErrors.Invalid("Either GrantToken, or KeyId and GrantId, must be given."),
        };
        var arn = state.Key(grant.KeyName)?.Arn ?? grant.Key;
        call.AddResource(arn);
        var isRetirer = grant.Retirer is { } retirer && call.Caller.Is(retirer) && (grant.RetirerId is null || call.Caller.Is(grant.RetirerId));
        var isGrantee = call.Caller.Is(grant.Grantee) && GrantRules.IsFor(grant, call.Caller);
        var isAllowedByGrant = isRetirer || (isGrantee && grant.Operations.Contains("RetireGrant"));
        var accountArn = $"arn:aws:iam::{call.Caller.AccountId}:root";
        var mayAccountRetire = call.Caller.AccountId == grant.Issuer || grant.Retirer == accountArn;
        if (!isAllowedByGrant && !mayAccountRetire)
        {
            throw call.Rights.Denied("kms:RetireGrant", arn, "because no resource-based policy allows the kms:RetireGrant action");
        }

        if (state.Key(grant.KeyName) is { } grantedKey)
        {
            RequestConditions.AddKey(call, grantedKey.Record);
        }

        if (grant.RequiredContext is { } constraint)
        {
            call.Rights.Context["kms:GrantConstraintType"] = [grant.ContextEquals is null ? GrantConstraint.Subset : GrantConstraint.Equal];
            RequestConditions.AddContext(call, constraint);
        }

        // A caller who acts for the account needs an Allow in its own policies.
        // A principal that the grant names needs no Allow, but an explicit Deny still applies.
        if (!isAllowedByGrant || call.Rights.Decide("kms:RetireGrant", arn) == Aws.Policies.Decision.Denied)
        {
            call.Rights.Require("kms:RetireGrant", arn);
        }

        return await DeleteAsync(call, grant, cancel);
    }

    public async Task<JsonObject> RevokeAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call).Record;
        var grant = state.GrantsOf(key.Name).ById.GetValueOrDefault(call.Input.Text("GrantId")) ?? throw NoGrant(call.Input.Text("GrantId"));
        return await DeleteAsync(call, grant, cancel);
    }

    // Deletes a grant, unless the call is a dry run.
    private async Task<JsonObject> DeleteAsync(AwsCall call, GrantRecord grant, CancellationToken cancel)
    {
        UseRequest.ThrowIfDryRun(call);
        await records.ChangeAsync(Delete, cancel);
        return [];

        void Delete(ChangeSet set)
        {
            var current = set.Grant(grant.KeyName, grant.Id) ?? throw NoGrant(grant.Id);
            set.Delete(current.Path);
        }
    }

    private GrantRecord FindById(AwsCall call, string key, string id)
    {
        var keyName = new KeyName(call.Region, access.Parse(key, call, takesAlias: false).Id!);
        return state.GrantsOf(keyName).ById.GetValueOrDefault(id) ?? throw NoGrant(id);
    }

    private GrantRecord ReadNewGrant(AwsCall call, KeyRecord key)
    {
        var input = call.Input;
        if (input.ContainsKey("GranteeServicePrincipal") || input.ContainsKey("RetiringServicePrincipal"))
        {
            throw KmsErrors.Invalid("Service principals are not supported. Name a user, a role or an account in GranteePrincipal.");
        }

        var grantee = PrincipalIn(input, "GranteePrincipal") ?? throw KmsErrors.Invalid("GranteePrincipal is required.");
        var retirer = PrincipalIn(input, "RetiringPrincipal");
        var granteeId = UniqueIdOf(call, grantee);
        var retirerId = retirer is null ? null : UniqueIdOf(call, retirer);

        var operations = input.Texts("Operations").Distinct().ToArray();
        if (operations.FirstOrDefault(operation => !OperationsForAnyKey.Contains(operation) && !FitsKey(operation, key)) is { } wrong)
        {
            throw KmsErrors.Invalid($"Grant operation {wrong} is not supported for a key of spec {key.Spec} and usage {key.Usage}.");
        }

        if (operations.Length == 0)
        {
            throw KmsErrors.Invalid("Operations is empty, so the grant would allow nothing. Name at least one operation.");
        }

        var (contextEquals, contextSubset) = GrantConstraint.Read(input);
        if ((contextEquals ?? contextSubset) is not null && key.Spec != KeyKinds.Symmetric)
        {
            throw KmsErrors.Invalid("Only grants for symmetric keys can have an encryption context constraint.");
        }

        var id = RandomNumberGenerator.GetHexString(64, lowercase: true);
        return new GrantRecord(key.Region, key.Id, id, grantee, operations, call.Caller.AccountId, time.GetUtcNow())
        {
            GranteeId = granteeId,
            Retirer = retirer,
            RetirerId = retirerId,
            Name = input.OptionalText("Name"),
            ContextEquals = contextEquals,
            ContextSubset = contextSubset,
        };
    }

    // Returns the unique id of a user or role. Null for an account, which has none.
    private static string? UniqueIdOf(AwsCall call, string arn)
    {
        try
        {
            return arn.StartsWith("arn:", StringComparison.Ordinal) ? call.Rights.Bind([arn]).GetValueOrDefault(arn) : throw Invalid();
        }
        catch (Aws.Policies.PolicyException)
        {
            throw Invalid();
        }

        AwsException Invalid() => new("InvalidArnException", $"{arn} is not the ARN of a user, role or account of this deployment.");
    }

    private static bool FitsKey(string operation, KeyRecord key)
    {
        if (operation == "GetPublicKey")
        {
            return KeyKinds.IsAsymmetric(key.Spec);
        }

        var fitsSpec = key.Spec == KeyKinds.Symmetric || !operation.StartsWith("GenerateDataKey", StringComparison.Ordinal);
        return Access.OperationRule.Of(operation).Usage == key.Usage && fitsSpec;
    }

    // Converts the ARN to its stored form, whose partition is always "aws".
    private static string? PrincipalIn(JsonObject input, string member) => input.OptionalText(member) is { } arn ? Partitions.ToStored(arn) : null;

    private static bool IsSame(GrantRecord grant, GrantRecord other) =>
        (grant.GranteeId, grant.Retirer, grant.RetirerId) == (other.GranteeId, other.Retirer, other.RetirerId)
        && grant.Operations.ToHashSet().SetEquals(other.Operations)
        && GrantRules.IsSameContext(grant.ContextEquals, other.ContextEquals)
        && GrantRules.IsSameContext(grant.ContextSubset, other.ContextSubset);

    private static AwsException NoGrant(string id) => KmsErrors.NotFound($"Grant ID {id} not found");

    public JsonObject Describe(AwsCall call, GrantRecord grant) =>
        Members.Compact(
            new JsonObject
            {
                ["KeyId"] = state.Key(grant.KeyName)?.Arn,
                ["GrantId"] = grant.Id,
                ["Name"] = grant.Name,
                ["CreationDate"] = Members.Seconds(grant.Created),
                ["GranteePrincipal"] = call.Rights.ShowPrincipal(grant.Grantee, grant.GranteeId, grant.Region),
                ["RetiringPrincipal"] = grant.Retirer is null ? null : call.Rights.ShowPrincipal(grant.Retirer, grant.RetirerId, grant.Region),
                ["IssuingAccount"] = Partitions.ToShown($"arn:aws:iam::{grant.Issuer}:root", grant.Region),
                ["Operations"] = Members.TextArray(grant.Operations),
                ["Constraints"] = grant.RequiredContext is null ? null : ConstraintsOf(grant),
            }
        );

    private static JsonObject ConstraintsOf(GrantRecord grant) =>
        Members.Compact(new() { [GrantConstraint.Equal] = ToJsonObject(grant.ContextEquals), [GrantConstraint.Subset] = ToJsonObject(grant.ContextSubset) });

    private static JsonObject? ToJsonObject(Dictionary<string, string>? entries) =>
        entries is null ? null : new JsonObject(entries.Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)entry.Value)));
}
