using System.Collections.Frozen;
using Strongroom.Aws.Policies;
using Strongroom.Kms.Grants;

namespace Strongroom.Kms.Access;

/// <summary>Sets the values of KMS's condition keys for policies.</summary>
internal static class RequestConditions
{
    private const string ResourceTagPrefix = "aws:ResourceTag/";
    private const string ContextEntryPrefix = "kms:EncryptionContext:";
    private static readonly string[] False = ["false"];
    private static readonly string[] PrincipalConditions = ["kms:GranteePrincipal", "kms:RetiringPrincipal"];

    // Members of requests, and the condition keys that get their values.
    private static readonly FrozenDictionary<string, string> ConditionOfMember = new Dictionary<string, string>
    {
        ["EncryptionAlgorithm"] = "kms:EncryptionAlgorithm",
        ["SigningAlgorithm"] = "kms:SigningAlgorithm",
        ["MacAlgorithm"] = "kms:MacAlgorithm",
        ["KeyAgreementAlgorithm"] = "kms:KeyAgreementAlgorithm",
        ["MessageType"] = "kms:MessageType",
        ["KeyPairSpec"] = "kms:DataKeyPairSpec",
        ["WrappingAlgorithm"] = "kms:WrappingAlgorithm",
        ["WrappingKeySpec"] = "kms:WrappingKeySpec",
        ["ExpirationModel"] = "kms:ExpirationModel",
        ["ValidTo"] = "kms:ValidTo",
        ["PendingWindowInDays"] = "kms:ScheduleKeyDeletionPendingWindowInDays",
        ["RotationPeriodInDays"] = "kms:RotationPeriodInDays",
        ["PrimaryRegion"] = "kms:PrimaryRegion",
        ["ReplicaRegion"] = "kms:ReplicaRegion",
        ["BypassPolicyLockoutSafetyCheck"] = "kms:BypassPolicyLockoutSafetyCheck",
        ["GranteePrincipal"] = "kms:GranteePrincipal",
        ["RetiringPrincipal"] = "kms:RetiringPrincipal",
        ["Operations"] = "kms:GrantOperations",
        ["TagKeys"] = "aws:TagKeys",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    // The values that apply if a request omits a parameter. Without them, callers could avoid a condition by omitting the parameter.
    private static readonly FrozenDictionary<string, (string Key, string[] Value)> Defaults = new Dictionary<string, (string, string[])>
    {
        ["Sign"] = ("kms:MessageType", ["RAW"]),
        ["Verify"] = ("kms:MessageType", ["RAW"]),
        ["ScheduleKeyDeletion"] = ("kms:ScheduleKeyDeletionPendingWindowInDays", ["30"]),
        ["EnableKeyRotation"] = ("kms:RotationPeriodInDays", ["365"]),
        ["ImportKeyMaterial"] = ("kms:ExpirationModel", ["KEY_MATERIAL_EXPIRES"]),
        ["CreateKey"] = ("kms:BypassPolicyLockoutSafetyCheck", ConditionKeys.OmittedFalse),
        ["CreateKeyWithId"] = ("kms:BypassPolicyLockoutSafetyCheck", ConditionKeys.OmittedFalse),
        ["SeedKey"] = ("kms:BypassPolicyLockoutSafetyCheck", ConditionKeys.OmittedFalse),
        ["PutKeyPolicy"] = ("kms:BypassPolicyLockoutSafetyCheck", ConditionKeys.OmittedFalse),
        ["ReplaceKeyPolicy"] = ("kms:BypassPolicyLockoutSafetyCheck", ConditionKeys.OmittedFalse),
        ["ReceiveKey"] = ("kms:BypassPolicyLockoutSafetyCheck", ConditionKeys.OmittedFalse),
        ["ReplicateKey"] = ("kms:BypassPolicyLockoutSafetyCheck", ConditionKeys.OmittedFalse),
    }.ToFrozenDictionary(StringComparer.Ordinal);

    // Condition keys whose values belong to one KMS key and its data.
    private static readonly string[] PerKeyConditions =
    [
        "kms:RequestAlias",
        "kms:ResourceAliases",
        "kms:MultiRegionKeyType",
        "kms:EncryptionAlgorithm",
        "kms:EncryptionContextKeys",
    ];

    /// <summary>Removes the previous key's values, which must not give permission for a request's second key.</summary>
    public static void ForgetKey(AwsCall call)
    {
        var context = call.Rights.Context;
        if (!context.ContainsKey("kms:KeySpec")) // AddKey always sets it.
        {
            return;
        }

        foreach (var name in PerKeyConditions)
        {
            context.Remove(name);
        }

        foreach (var name in context.Keys)
        {
            if (name.StartsWith(ResourceTagPrefix, StringComparison.Ordinal) || name.StartsWith(ContextEntryPrefix, StringComparison.Ordinal))
            {
                context.Remove(name);
            }
        }
    }

    /// <summary>Sets the values that depend only on the request.</summary>
    /// <param name="operation">The operation's name in permissions. ReEncrypt has two such names.</param>
    public static void AddRequest(AwsCall call, string operation)
    {
        var context = call.Rights.Context;
        foreach (var (member, value) in call.Input)
        {
            if (ConditionOfMember.TryGetValue(member, out var key))
            {
                context[key] = value is JsonArray items ? [.. items.Select(item => TextOf(item!))] : [TextOf(value!)];
            }
        }

        // Rewrites ARNs to the region's partition, so that a caller can't avoid a condition by naming another one.
        var principalKeys = operation == "CreateGrant" ? PrincipalConditions : [];
        foreach (var key in principalKeys)
        {
            if (context.GetValueOrDefault(key) is [var arn])
            {
                context[key] = [Partitions.ToShown(Partitions.ToStored(arn), call.Region)];
            }
        }

        if (Defaults.TryGetValue(operation, out var fallback))
        {
            context.TryAdd(fallback.Key, fallback.Value);
        }

        if (operation is "ReEncryptFrom" or "ReEncryptTo")
        {
            var member = operation == "ReEncryptFrom" ? "SourceEncryptionAlgorithm" : "DestinationEncryptionAlgorithm";
            context["kms:EncryptionAlgorithm"] = [call.Input.OptionalText(member) ?? KeyKinds.Symmetric];
        }

        if (operation is "CreateGrant" or "ListGrants" or "RevokeGrant")
        {
            // Always false, because only AWS's services create grants for their resources.
            context["kms:GrantIsForAWSResource"] = False;
        }

        if (call.Input["Constraints"] is JsonObject constraints)
        {
            context["kms:GrantConstraintType"] = [.. GrantConstraint.ListEffective(constraints).Select(constraint => constraint.Key)];
            var entries = constraints.Select(pair => pair.Value).OfType<JsonObject>().SelectMany(pairs => pairs);
            AddContext(call, [.. entries.Select(entry => KeyValuePair.Create(entry.Key, TextOf(entry.Value!)))]);
        }

        if (call.Input["Tags"] is JsonArray tags)
        {
            context["aws:TagKeys"] = [.. tags.Select(tag => tag!.AsObject().Text("TagKey"))];
            foreach (var tag in tags.Select(tag => tag!.AsObject()))
            {
                call.Rights.AddConditionValue($"aws:RequestTag/{tag.Text("TagKey")}", tag.Text("TagValue"));
            }
        }
    }

    /// <summary>Sets the values that describe a key, or a key that will be created.</summary>
    public static void AddKey(AwsCall call, KeyRecord key)
    {
        var context = call.Rights.Context;
        context["kms:CustomerMasterKeySpec"] = [key.Spec];
        context["kms:KeySpec"] = [key.Spec];
        context["kms:CustomerMasterKeyUsage"] = [key.Usage];
        context["kms:KeyUsage"] = [key.Usage];
        context["kms:KeyOrigin"] = [key.Origin];
        context["aws:ResourceAccount"] = [key.Account];
        context["kms:MultiRegion"] = [key.IsMultiRegion ? "true" : "false"];
        if (key.IsMultiRegion)
        {
            context["kms:MultiRegionKeyType"] = [key.IsPrimary ? "PRIMARY" : "REPLICA"];
        }

        if (key.Usage == KeyKinds.EncryptDecrypt && key.Spec == KeyKinds.Symmetric)
        {
            context.TryAdd("kms:EncryptionAlgorithm", [KeyKinds.Symmetric]);
        }

        foreach (var tag in key.Tags)
        {
            call.Rights.AddConditionValue(ResourceTagPrefix + tag.Key, tag.Value);
        }
    }

    /// <summary>Sets the encryption context of the data, or the one that a new grant requires.</summary>
    public static void AddContext(AwsCall call, IReadOnlyCollection<KeyValuePair<string, string>> entries)
    {
        if (entries.Count == 0)
        {
            return;
        }

        call.Rights.Context["kms:EncryptionContextKeys"] = [.. entries.Select(entry => entry.Key)];
        foreach (var (name, value) in entries)
        {
            call.Rights.AddConditionValue(ContextEntryPrefix + name, value);
        }
    }

    private static string TextOf(JsonNode value) =>
        value.GetValueKind() is System.Text.Json.JsonValueKind.String ? value.GetValue<string>() : value.ToJsonString();
}
