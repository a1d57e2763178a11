using System.Collections.Immutable;
using System.Globalization;
using Strongroom.Aws.Policies;
using Strongroom.Kms.BackgroundWork;
using Strongroom.Kms.Grants;

namespace Strongroom.Kms.Access;

/// <summary>
/// The only place where operations get keys. It checks in this order: whether the key exists, whether the caller has permission, whether
/// the key is in the right state, and whether it has the right usage. So callers without permission do not learn the key's state.
/// A caller has permission if the key's policy or a grant allows the operation. The key's policy can also leave the decision to the
/// caller's account. Then the caller's own policies must allow the operation. A denial in any policy takes precedence.
/// </summary>
internal sealed class KeyAccess(KmsState state, LastUses uses, TimeProvider time)
{
    /// <summary>Whether the deployment can have seeded keys.</summary>
    public bool IsForTests { get; init; }

    public KmsKeyReference Parse(string name, AwsCall call, bool takesAlias) => KmsKeyReference.Parse(name, call, takesAlias, IsForTests ? state : null);

    public KnownKey Require(AwsCall call, EncryptionContext? context = null) => Require(call, call.Operation, call.Input.Text("KeyId"), context);

    /// <summary>Finds a key by id, alias or ARN, and checks it by the <see cref="OperationRule"/>.</summary>
    /// <param name="context">The encryption context of the operation's data; null if the operation has none.</param>
    /// <param name="ciphertextKey">The id of the key that the request's ciphertext names; null if it names none.</param>
    /// <exception cref="AwsException">The key does not exist, or can't be used for this.</exception>
    public KnownKey Require(AwsCall call, string operation, string name, EncryptionContext? context = null, string? ciphertextKey = null)
    {
        var rule = OperationRule.Of(operation);
        var (key, alias) = Resolve(call, rule, name);
        Authorise(call, operation, key, context, alias);

        // Operations that do not use the key itself work even while its key store is not connected.
        KeyStates.Require(key.Record, rule.Need, rule.Usage is null || state.IsAvailable(key.Record));
        if (ciphertextKey is not null && ciphertextKey != key.Record.Id)
        {
            throw KmsErrors.IncorrectKey;
        }

        if (rule.Usage is not null && rule.Usage != key.Record.Usage)
        {
            throw KmsErrors.WrongUsage(key.Arn, key.Record.Usage, operation);
        }

        return key;
    }

    /// <summary>Returns the key that KeyId names in the caller's account. Does not check the key's policy.</summary>
    /// <exception cref="AwsException">The key does not exist.</exception>
    public KnownKey RequireWithoutPolicy(AwsCall call) => Resolve(call, OperationRule.Of(call.Operation), call.Input.Text("KeyId")).Key;

    /// <summary>Returns the key for an access report. A report reveals policies, so it also needs GetKeyPolicy.</summary>
    public KnownKey RequireForReport(AwsCall call)
    {
        call.Rights.ForOtherResource().Require(KeyAccessReport.Permission, "*");
        var key = Resolve(call, OperationRule.Of("GetKeyPolicy") with { TakesAlias = true }, call.Input.Text("KeyId")).Key;
        Authorise(call, "GetKeyPolicy", key, context: null);
        return key;
    }

    /// <summary>Returns a key of a KMIP scope. A client works like a grant without constraints, so policies must allow kms:CreateGrant.</summary>
    public KnownKey RequireKmipGrant(AwsCall call, string name)
    {
        var (key, alias) = Resolve(call, OperationRule.Of("CreateGrant") with { TakesAlias = true, OtherAccounts = false }, name);
        call.AddResource(key.Arn);
        SetConditions(call, "CreateGrant", key.Record, context: null, alias);
        call.Rights.Context["kms:GrantOperations"] = ["Decrypt", "GenerateDataKey", "GenerateDataKeyPair"];
        var (byCaller, byKey) = Decide(call, "kms:CreateGrant", key);
        if (byCaller == Decision.Denied || byKey.IsDenied || !IsAllowed(call, key, byCaller, byKey))
        {
            throw call.Rights.Denied("kms:CreateGrant", key.Arn, "which encrypts the objects of the KMIP scope");
        }

        return key;
    }

    /// <summary>Returns the key for a KMIP scope's new objects. Also checks access to the scope's current keys.</summary>
    public KnownKey RequireForKmipScope(AwsCall call, Kmip.KmipScope scope, string name)
    {
        var key = RequireKmipGrant(call, name);
        foreach (var other in state.Kmip.KeysOf(scope).Except([key.Record.Id]))
        {
            RequireKmipGrant(call, other);
        }

        KeyStates.Require(key.Record, KeyNeed.Usable, state.IsAvailable(key.Record));
        if (key.Record.Origin == KeyRecord.Imported)
        {
            throw KmsErrors.Invalid($"{key.Arn} has imported key material, which can expire or be deleted at once. KMIP needs another key.");
        }

        if (key.Record.Spec != KeyKinds.Symmetric)
        {
            throw KmsErrors.WrongAlgorithm(KeyKinds.Symmetric, key.Record.Spec);
        }

        return key;
    }

    /// <summary>Returns the key of a KMIP object. Its use needs no Allow in any policy, but a Deny refuses it.</summary>
    public KnownKey RequireForKmip(AwsCall call, string id, EncryptionContext context)
    {
        var key = state.Key(new KeyName(call.Region, id)) ?? throw KmsErrors.NoKey(id);
        call.AddResource(key.Arn);
        if (NeedsConditionValues(call, key))
        {
            SetConditions(call, call.Operation, key.Record, context, alias: null);
        }

        var action = OperationRule.Of(call.Operation).Action;
        var (byCaller, byKey) = Decide(call, action, key);
        if (byCaller == Decision.Denied || byKey.IsDenied)
        {
            throw call.Rights.Denied(action, key.Arn, "with an explicit deny");
        }

        KeyStates.Require(key.Record, KeyNeed.Usable, state.IsAvailable(key.Record));
        return key;
    }

    /// <summary>Returns the key that a request names, for conditions that compare keys. This does not check whether the caller can use the key.</summary>
    public KnownKey? Find(AwsCall call, string name) => Find(Parse(name, call, takesAlias: true), call.Region);

    /// <param name="context">The encryption context of the operation's data; null if the operation has none.</param>
    /// <param name="alias">The alias by which the request names the key; null if it names the key by id.</param>
    /// <exception cref="AwsException">AccessDeniedException: the caller has no permission.</exception>
    public void Authorise(AwsCall call, string operation, KnownKey key, EncryptionContext? context, string? alias = null)
    {
        call.AddResource(key.Arn);
        GrantTokens.Check(call);
        if (EvaluateAccess(call, operation, key, context, alias) is { } reason)
        {
            throw call.Rights.Denied(OperationRule.Of(operation).Action, key.Arn, reason);
        }

        call.Proof?.Invoke();
    }

    /// <summary>Whether <see cref="Authorise"/> would succeed. Does not log the key, so lists can use it.</summary>
    public bool Allows(AwsCall call, string operation, KnownKey key)
    {
        if (NeedsConditionValues(call, key))
        {
            return EvaluateAccess(call, operation, key, context: null, alias: null) is null;
        }

        var decisions = Decide(call, OperationRule.Of(operation).Action, key);
        return FindRefusal(call, operation, key, context: null, decisions) is null;
    }

    /// <summary>Whether a list of a principal's keys may show this key to the caller.</summary>
    public bool AllowsReport(AwsCall call, KnownKey key) => Allows(call, "GetKeyPolicy", key) && Allows(call, "ListGrants", key);

    /// <summary>Predicts a refusal that no unknown value can avoid, or returns null. Authorises nothing.</summary>
    public string? Forecast(AwsCall call, string operation, KnownKey key, Known known) =>
        Forecast(call, operation, KeyView.Of(state, key), alias: null, new Outlook(known));

    /// <summary>Returns why a call would be refused under the outlook's assumptions, or null. Authorises nothing.</summary>
    /// <param name="context">The call's encryption context, if the outlook knows it.</param>
    public string? Forecast(AwsCall call, string operation, KeyView view, string? alias, Outlook outlook, EncryptionContext? context = null) =>
        PrepareForecasts(call, operation, view, alias, context)(view.Grants, outlook);

    /// <summary>Returns a function that predicts a refusal. It is valid until the condition values change.</summary>
    public Func<KeyGrants, Outlook, string?> PrepareForecasts(AwsCall call, string operation, KeyView view, string? alias, EncryptionContext? context = null)
    {
        var key = view.Key;
        var rule = OperationRule.Of(operation);
        var request = PolicyRequest.WithoutValues(rule.Action, key.Arn);
        if (NeedsConditionValues(call, key))
        {
            SetConditions(call, operation, key.Record, context, alias, view.Aliases);
            request = new PolicyRequest(request.Action, key.Arn, call.Rights.Context);
        }

        return (grants, outlook) =>
        {
            // The worst case is an empty context, which meets no grant's constraint. A null context skips that check.
            var assumesEmptyContext = outlook.IsWorst && rule.Usage == KeyKinds.EncryptDecrypt;
            var assumed = context ?? (assumesEmptyContext ? EncryptionContext.None : null);
            var decisions = (call.Rights.Forecast(request, outlook), key.Policy.RewriteForForecast(outlook).Decide(call.Caller, request));
            return FindRefusal(call, operation, key, assumed, decisions, grants);
        };
    }

    /// <summary>Drops the operations that are certainly refused. This costs about as much as one forecast.</summary>
    public OperationRule[] FindPossibleOperations(AwsCall call, OperationRule[] rules, KeyView view, Known known)
    {
        var key = view.Key;
        var outlook = new Outlook(known & ~Known.Alias) { IsForAllActions = true };
        var anyAction = PolicyRequest.WithoutValues(action: "", key.Arn);
        if (NeedsConditionValues(call, key))
        {
            SetConditions(call, "DescribeKey", key.Record, context: null, alias: null, view.Aliases);
            anyAction = new PolicyRequest(Action: "", key.Arn, call.Rights.Context);
            _ = anyAction.Context; // Normalises the values once, so that the copies below share them.
        }

        var decideOwn = call.Rights.PrepareForecasts(outlook);
        var policy = key.Policy.RewriteForForecast(outlook);
        return Array.FindAll(rules, rule =>
        {
            var request = anyAction with { Action = rule.Action };
            var decisions = (decideOwn(request), policy.Decide(call.Caller, request));
            return FindRefusal(call, rule.Operation, key, context: null, decisions, view.Grants) is null;
        });
    }

    /// <summary>Returns a quick filter for keys. False: the user can't use the key for cryptography. True: maybe.</summary>
    public Predicate<KeyView> PrepareUseTest(AwsCall user, Known known)
    {
        var call = user with { Rights = user.Rights.ForCaller(user.Caller) };
        var outlook = new Outlook(known & ~Known.Alias) { IsForAllActions = true };
        var decideByCaller = call.Rights.PrepareForecasts(outlook with { IgnoresActions = true });
        return view =>
        {
            SetConditions(call, "DescribeKey", view.Key.Record, context: null, alias: null, view.Aliases);
            var anyAction = new PolicyRequest(Action: "", view.Key.Arn, call.Rights.Context);
            if (!view.Grants.ById.IsEmpty || decideByCaller(anyAction) == Decision.Allowed)
            {
                return true;
            }

            var policy = view.Key.Policy.RewriteForForecast(outlook);
            return OperationRule
                .For(view.Key.Record)
                .Where(rule => rule.Usage is not null)
                .Select(rule => policy.Decide(call.Caller, anyAction with { Action = rule.Action }))
                .Any(byKey => IsAllowed(call, view.Key, byCaller: Decision.NotAllowed, byKey));
        };
    }

    /// <summary>Whether a policy denies every call of an operation by a KMIP client.</summary>
    /// <param name="context">The encryption context of one object. Null stands for any object of any scope.</param>
    public bool IsDeniedToKmip(AwsCall call, string operation, KeyView view, EncryptionContext? context) =>
        FindOpenKmipDenials(call, operation, view, context) is null;

    /// <summary>Returns the denials that depend on the call, such as on its address. Returns null if a denial is certain.</summary>
    public IEnumerable<string>? FindOpenKmipDenials(AwsCall call, string operation, KeyView view, EncryptionContext? context)
    {
        var knownContext = context is null ? Known.None : Known.EncryptionContext;
        var outlook = new Outlook(KeyPermissions.KnownKeyFacts | Known.Session | knownContext, $"kms:{operation}");
        SetConditions(call, operation, view.Key.Record, context, alias: null, view.Aliases);
        var request = new PolicyRequest(OperationRule.Of(operation).Action, view.Key.Arn, call.Rights.Context);
        var byCaller = call.Rights.Forecast(request.Action, request.Resource, outlook);
        if (byCaller == Decision.Denied || view.Key.Policy.RewriteForForecast(outlook).Decide(call.Caller, request).IsDenied)
        {
            return null;
        }

        var ofCaller = call.Rights.DescribeUndecided(outlook, request);
        var ofKey = view.Key.Policy.DescribeUndecided(call.Caller, outlook, request);
        return [.. ofCaller.Concat(ofKey).Where(KeyPermissions.IsDenial)];
    }

    // Sets the condition values and evaluates policies and grants. Returns why access is denied, or null.
    private string? EvaluateAccess(AwsCall call, string operation, KnownKey key, EncryptionContext? context, string? alias)
    {
        // Management operations (no key usage) always need the condition values, because they may check more policies.
        var rule = OperationRule.Of(operation);
        if (rule.Usage is null || NeedsConditionValues(call, key))
        {
            SetConditions(call, operation, key.Record, context, alias);
        }

        return FindRefusal(call, operation, key, context, Decide(call, rule.Action, key));
    }

    // Returns the reason for AWS's AccessDenied message, or null if the caller has permission.
    private string? FindRefusal(
        AwsCall call,
        string operation,
        KnownKey key,
        EncryptionContext? context,
        (Decision Own, ResourceDecision ByKey) decisions,
        KeyGrants? grants = null
    )
    {
        var (byCaller, byKey) = decisions;
        if (byCaller == Decision.Denied)
        {
            return call.Rights.ExplainDenial(OperationRule.Of(operation).Action, key.Arn);
        }

        if (byKey.IsDenied)
        {
            return "with an explicit deny in a resource-based policy";
        }

        if (IsAllowed(call, key, byCaller, byKey) || GrantRules.Allow(grants ?? state.GrantsOf(key.Record.Name), call, operation, context, byCaller))
        {
            return null;
        }

        var policyKind = byKey.AllowsAccount ? "identity-based" : "resource-based";
        return $"because no {policyKind} policy allows the kms:{operation} action";
    }

    /// <summary>Whether policies allow an operation without any grant. The values of the request's condition keys must already be set.</summary>
    public static bool IsAllowedWithoutGrant(AwsCall call, string operation, KnownKey key)
    {
        var (byCaller, byKey) = Decide(call, $"kms:{operation}", key);
        return IsAllowed(call, key, byCaller, byKey);
    }

    /// <summary>Evaluates the caller's and the key's policies, without grants. Condition values must be set.</summary>
    public static (Decision Own, ResourceDecision ByKey) Decide(AwsCall call, string action, KnownKey key)
    {
        var byCaller = call.Rights.Decide(action, key.Arn);
        var request = key.Policy.NeedsValues ? new PolicyRequest(action, key.Arn, call.Rights.Context) : PolicyRequest.WithoutValues(action, key.Arn);
        return (byCaller, key.Policy.Decide(call.Caller, request));
    }

    private void SetConditions(
        AwsCall call,
        string operation,
        KeyRecord key,
        EncryptionContext? context,
        string? alias,
        ImmutableSortedSet<string>? assumedAliases = null
    )
    {
        RequestConditions.ForgetKey(call);
        RequestConditions.AddRequest(call, operation);
        RequestConditions.AddKey(call, key);
        RequestConditions.AddContext(call, (context ?? EncryptionContext.None).Entries);
        if (alias is not null)
        {
            call.Rights.Context["kms:RequestAlias"] = [alias];
        }

        var aliases = assumedAliases ?? state.AliasesOf(key.Name);
        if (aliases.Count > 0)
        {
            call.Rights.Context["kms:ResourceAliases"] = [.. aliases];
        }

        if (operation is "DisableKey" or "ScheduleKeyDeletion")
        {
            var timeUnused = time.GetUtcNow() - (uses.FindLastUse(state, key.Name)?.Time ?? key.Created);
            call.Rights.Context["kms:TrailingDaysWithoutKeyUsage"] = [Math.Max(0, timeUnused.Days).ToString(CultureInfo.InvariantCulture)];
        }
    }

    // Whether a policy reads condition keys. If none does, their values need not be set.
    private static bool NeedsConditionValues(AwsCall call, KnownKey key) => call.Rights.NeedsValues || key.Policy.NeedsValues;

    private static bool IsAllowed(AwsCall call, KnownKey key, Decision byCaller, ResourceDecision byKey) =>
        byKey.Allows(byCaller, key.Record.Account == call.Caller.AccountId);

    private (KnownKey Key, string? Alias) Resolve(AwsCall call, OperationRule rule, string name)
    {
        var reference = Parse(name, call, rule.TakesAlias);
        var key = Find(reference, call.Region);
        if (reference.Account != call.Caller.AccountId && (key is null || !rule.OtherAccounts))
        {
            throw call.Rights.Denied(
                rule.Action,
                reference.Arn(call.Region),
                "because the resource does not exist in this Region, no resource-based policies allow access, or a resource-based policy explicitly denies access"
            );
        }

        if (key is null)
        {
            var arn = reference.Arn(call.Region);
            throw reference.Alias is null ? KmsErrors.NoKey(arn) : KmsErrors.NotFound($"Alias {arn} is not found.");
        }

        return (key, reference.Alias);
    }

    private KnownKey? Find(KmsKeyReference reference, string region)
    {
        var id = reference.Id ?? state.Alias(region, reference.Account, reference.Alias!)?.Key;
        var key = id is null ? null : state.Key(new KeyName(region, id));
        return key?.Record.Account == reference.Account ? key : null;
    }
}
