using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip;

public static class Operations
{
    /// <summary>The Protection Storage Mask of all objects, because the server decrypts them.</summary>
    internal const int InSoftware = 1;

    private const bool Changes = true;
    private const bool Reads = false;

    internal static readonly KmipTag[] Contents = [Certificate, SymmetricKey, PublicKey, PrivateKey, SplitKey, Template, SecretData, OpaqueObject];
    private static readonly KmipTag[] MasksOfPair = [CommonProtectionStorageMasks, PrivateProtectionStorageMasks, PublicProtectionStorageMasks];
    private static readonly KmipTag[] AttributesOfPair =
    [
        CommonTemplateAttribute,
        PrivateKeyTemplateAttribute,
        PublicKeyTemplateAttribute,
        CommonAttributes,
        PrivateKeyAttributes,
        PublicKeyAttributes,
    ];
    private static readonly KmipTag[] CipherInputs =
    [
        UniqueIdentifier,
        CryptographicParameters,
        Data,
        IvCounterNonce,
        CorrelationValue,
        InitIndicator,
        FinalIndicator,
        AuthenticatedEncryptionAdditionalData,
    ];

    // The first version that has the operation, and the fields that its request can have.
    private static readonly Dictionary<Operation, (int Since, bool Changes, KmipTag[] Fields)> Table = new()
    {
        [Operation.Unknown] = (int.MaxValue, Reads, []),
        [Operation.Create] = (10, Changes, [KmipTag.ObjectType, TemplateAttribute, Attributes, ProtectionStorageMasks]),
        [Operation.CreateKeyPair] = (10, Changes, [.. AttributesOfPair, .. MasksOfPair]),
        [Operation.Register] = (10, Changes, [KmipTag.ObjectType, TemplateAttribute, Attributes, ProtectionStorageMasks, .. Contents]),
        [Operation.ReKey] = (10, Changes, [UniqueIdentifier, Offset, TemplateAttribute, Attributes, ProtectionStorageMasks]),
        [Operation.Locate] = (10, Reads, [MaximumItems, OffsetItems, StorageStatusMask, ObjectGroupMember, KmipTag.Attribute, TemplateAttribute, Attributes]),
        [Operation.Check] = (10, Reads, [UniqueIdentifier, UsageLimitsCount, CryptographicUsageMask, LeaseTime]),
        [Operation.Get] = (10, Reads, [UniqueIdentifier, KeyFormatType, KeyWrapType, KeyWrappingSpecification]),
        [Operation.GetAttributes] = (10, Reads, [UniqueIdentifier, AttributeName, AttributeReference]),
        [Operation.GetAttributeList] = (10, Reads, [UniqueIdentifier]),
        [Operation.AddAttribute] = (10, Changes, [UniqueIdentifier, KmipTag.Attribute, NewAttribute]),
        [Operation.ModifyAttribute] = (10, Changes, [UniqueIdentifier, KmipTag.Attribute, CurrentAttribute, NewAttribute]),
        [Operation.DeleteAttribute] = (10, Changes, [UniqueIdentifier, AttributeName, AttributeIndex, CurrentAttribute, AttributeReference]),
        [Operation.Activate] = (10, Changes, [UniqueIdentifier]),
        [Operation.Revoke] = (10, Changes, [UniqueIdentifier, RevocationReason, CompromiseOccurrenceDate]),
        [Operation.Destroy] = (10, Changes, [UniqueIdentifier]),
        [Operation.Query] = (10, Reads, [QueryFunction]),
        [Operation.DiscoverVersions] = (11, Reads, [ProtocolVersion]),
        [Operation.Encrypt] = (12, Reads, CipherInputs),
        [Operation.Decrypt] = (12, Reads, [.. CipherInputs, AuthenticatedEncryptionTag]),
        [Operation.Import] = (14, Changes, [UniqueIdentifier, KmipTag.ObjectType, ReplaceExisting, KeyWrapType, KmipTag.Attribute, Attributes, .. Contents]),
        [Operation.SetAttribute] = (20, Changes, [UniqueIdentifier, NewAttribute]),
    };

    public static IEnumerable<string> EventNames => Table.Keys.Select(EventName);

    public static string EventName(Operation operation) => $"Kmip{operation}";

    public static bool IsReadOnly(Operation operation) => !Table[operation].Changes;

    public static IEnumerable<Operation> AvailableIn(int version) => Table.Where(row => row.Value.Since <= version).Select(row => row.Key);

    /// <summary>Refuses an unknown operation, and a field that the operation does not have.</summary>
    internal static void Check(Operation operation, int version, Ttlv payload)
    {
        // DiscoverVersions is allowed in every version, because clients send it in the oldest one that they have.
        if (Table[operation].Since > version && operation != Operation.DiscoverVersions)
        {
            throw Refusals.Of(
                Reason.OperationNotSupported,
                $"In KMIP {Versions.Show(version)}, this server has only {string.Join(", ", AvailableIn(version))}."
            );
        }

        foreach (var field in payload.Only(Table[operation].Fields).Items)
        {
            var isMaskList = field.Tag == ProtectionStorageMasks || MasksOfPair.Contains(field.Tag);
            var masks = isMaskList ? field.Only(ProtectionStorageMask).Items : [];
            var allowsSoftware = masks.Any(mask => (mask.Expect(ItemType.Integer).Number & InSoftware) != 0);
            if (masks is not [] && !allowsSoftware)
            {
                throw Refusals.Of(Reason.FeatureNotSupported, "The only Protection Storage Mask is Software, because objects are decrypted outside the HSMs.");
            }
        }
    }
}
