using System.Collections.Concurrent;

namespace Strongroom.Kms.Access;

/// <summary>What must be true so that an operation can use a key.</summary>
/// <param name="Operation">The operation's name. Its permission has the same name after kms:.</param>
/// <param name="OtherAccounts">Whether callers of other accounts can get permission.</param>
/// <param name="Usage">The usage that the key must have; null if any usage is accepted.</param>
internal sealed record OperationRule(string Operation, KeyNeed Need, bool TakesAlias, bool OtherAccounts, string? Usage = null)
{
    private const bool Alias = true;
    private const bool Others = true;
    private const bool No = false;

    private static readonly Dictionary<string, OperationRule> All = new OperationRule[]
    {
        //  operation                               the key must be       by alias  other accounts  usage
        new("Encrypt", KeyNeed.Usable, Alias, Others, KeyKinds.EncryptDecrypt),
        new("Decrypt", KeyNeed.Usable, Alias, Others, KeyKinds.EncryptDecrypt),
        new("ReEncryptFrom", KeyNeed.Usable, Alias, Others, KeyKinds.EncryptDecrypt),
        new("ReEncryptTo", KeyNeed.Usable, Alias, Others, KeyKinds.EncryptDecrypt),
        new("GenerateDataKey", KeyNeed.Usable, Alias, Others, KeyKinds.EncryptDecrypt),
        new("GenerateDataKeyWithoutPlaintext", KeyNeed.Usable, Alias, Others, KeyKinds.EncryptDecrypt),
        new("GenerateDataKeyPair", KeyNeed.Usable, Alias, Others, KeyKinds.EncryptDecrypt),
        new("GenerateDataKeyPairWithoutPlaintext", KeyNeed.Usable, Alias, Others, KeyKinds.EncryptDecrypt),
        new("Sign", KeyNeed.Usable, Alias, Others, KeyKinds.SignVerify),
        new("Verify", KeyNeed.Usable, Alias, Others, KeyKinds.SignVerify),
        new("GenerateMac", KeyNeed.Usable, Alias, Others, KeyKinds.GenerateVerifyMac),
        new("VerifyMac", KeyNeed.Usable, Alias, Others, KeyKinds.GenerateVerifyMac),
        new("DeriveSharedSecret", KeyNeed.Usable, Alias, Others, KeyKinds.KeyAgreement),
        new("Encapsulate", KeyNeed.Usable, Alias, Others, KeyKinds.EncapsulateDecapsulate),
        new("Decapsulate", KeyNeed.Usable, Alias, Others, KeyKinds.EncapsulateDecapsulate),
        new("GetPublicKey", KeyNeed.HasMaterial, Alias, Others),
        new("DescribeKey", KeyNeed.None, Alias, Others),
        new("GetKeyLastUsage", KeyNeed.None, No, No),
        new("CreateGrant", KeyNeed.Usable, No, Others),
        new("ListGrants", KeyNeed.None, No, Others),
        new("RevokeGrant", KeyNeed.None, No, Others),
        new("GetKeyPolicy", KeyNeed.None, No, No),
        new("PutKeyPolicy", KeyNeed.None, No, No),
        new("ReplaceKeyPolicy", KeyNeed.None, No, No),
        new("ListKeyPolicies", KeyNeed.None, No, No),
        new("ListResourceTags", KeyNeed.None, No, No),
        new("TagResource", KeyNeed.NotEnding, No, No),
        new("UntagResource", KeyNeed.NotEnding, No, No),
        new("UpdateKeyDescription", KeyNeed.NotEnding, No, No),
        new("EnableKey", KeyNeed.HasMaterial, No, No),
        new("DisableKey", KeyNeed.HasMaterial, No, No),
        new("ScheduleKeyDeletion", KeyNeed.NotEnding, No, No),
        new("CancelKeyDeletion", KeyNeed.None, No, No),
        new("CreateAlias", KeyNeed.NotEnding, No, No),
        new("UpdateAlias", KeyNeed.None, No, No),
        new("DeleteAlias", KeyNeed.None, No, No),
        new("ListAliases", KeyNeed.None, No, No),
        new("EnableKeyRotation", KeyNeed.NotEnding, No, No),
        new("DisableKeyRotation", KeyNeed.NotEnding, No, No),
        new("RotateKeyOnDemand", KeyNeed.Usable, No, No),
        new("GetKeyRotationStatus", KeyNeed.None, No, Others),
        new("ListKeyRotations", KeyNeed.None, No, No),
        new("GetParametersForImport", KeyNeed.NotEnding, No, No),
        new("ImportKeyMaterial", KeyNeed.NotEnding, No, No),
        new("DeleteImportedKeyMaterial", KeyNeed.None, No, No),
        new("ReplicateKey", KeyNeed.Usable, No, No),
        new("UpdatePrimaryRegion", KeyNeed.Usable, No, No),
    }.ToDictionary(rule => rule.Operation, StringComparer.Ordinal);

    private static readonly ConcurrentDictionary<(string Usage, bool IsSymmetric), OperationRule[]> ByKind = new();

    public string Action { get; } = $"kms:{Operation}";

    /// <summary>Returns the operations that the key's policy controls and its usage and spec support, by name.</summary>
    public static OperationRule[] For(KeyRecord key) =>
        ByKind.GetOrAdd((key.Usage, key.Spec == KeyKinds.Symmetric), static kind =>
            [
                .. All
                    .Values.Where(rule => rule.Operation is not ("ListAliases" or "ReplaceKeyPolicy"))
                    .Where(rule => rule.Usage is null || rule.Usage == kind.Usage)
                    .Where(rule => kind.IsSymmetric || !rule.Operation.StartsWith("GenerateDataKey", StringComparison.Ordinal))
                    .OrderBy(rule => rule.Operation, StringComparer.Ordinal),
            ]
        );

    public static OperationRule Of(string operation) => All[operation];
}
