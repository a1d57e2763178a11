using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Keys;

/// <summary>The secret part of an object. It is stored as the item that Get returns, such as a SymmetricKey with its KeyBlock.</summary>
public static class ObjectContent
{
    private const int MaxSize = 64 * 1024;
    private const int Password = 1;

    /// <summary>Returns the object in a payload. Refuses a payload with an object of another type.</summary>
    public static Ttlv RequireInPayload(Ttlv payload, ObjectType type) =>
        Array.Exists(payload.Items, field => Operations.Contents.Contains(field.Tag) && field.Tag != TagOf(type))
            ? throw Refusals.Invalid($"The object is not a {type}.")
            : payload.Require(TagOf(type), ItemType.Structure);

    /// <summary>Reads the object of Register or Import, and adds the attributes that follow from it.</summary>
    public static Ttlv Read(Ttlv given, AttributeSet attributes)
    {
        var type = attributes.Type;
        if (TtlvCodec.SizeOf(given) > MaxSize)
        {
            throw Refusals.Of(Reason.ServerLimitExceeded, $"An object can have at most {MaxSize} bytes.");
        }

        switch (type)
        {
            case ObjectType.Template:
                // Validate all attributes in a throwaway set. Only the names describe the template itself.
                new AttributeSet().Include(given.Only(KmipTag.Attribute).Items.Select(KmipAttribute.Read));
                attributes.Include(given.Items.Select(KmipAttribute.Read).Where(entry => entry.Value.Tag == Name));
                return given;
            case ObjectType.Certificate:
                CertificateAttributes.Derive(attributes, given.Only(CertificateType, CertificateValue));
                return Ttlv.Of(given.Tag, given.Require(CertificateType, ItemType.Enumeration), given.Require(CertificateValue, ItemType.ByteString));
            case ObjectType.SplitKey:
                ReadBlock(given, attributes);
                return given;
            case ObjectType.OpaqueObject:
                given.Only(OpaqueDataType, OpaqueDataValue);
                return Ttlv.Of(given.Tag, given.Require(OpaqueDataType, ItemType.Enumeration), given.Require(OpaqueDataValue, ItemType.ByteString));
            case ObjectType.SecretData:
                var kind = given.Only(SecretDataType, KeyBlock).Require(SecretDataType, ItemType.Enumeration);
                var block = ReadBlock(given, attributes).Items[0];

                // Keep no digest of a password. It would allow guessing without Get and without the KMS key.
                attributes.Remove(entry => kind.Number == Password && entry.Value.Tag == Digest);
                return Ttlv.Of(given.Tag, kind, block);
            default:
                return ReadBlock(given.Only(KeyBlock), attributes);
        }
    }

    /// <summary>Returns the content of a key, and adds its digest to the attributes.</summary>
    public static Ttlv OfKey(KeyFormat format, ReadOnlyMemory<byte> material, AttributeSet attributes)
    {
        var hash = Ttlv.Of(DigestValue, System.Security.Cryptography.SHA256.HashData(material.Span));
        attributes.Set(Ttlv.Of(Digest, Ttlv.Of(HashingAlgorithm, Hashing.Sha256), hash, Ttlv.Of(KeyFormatType, format)));
        return Ttlv.Of(TagOf(attributes.Type), CreateKeyBlock(format, material, attributes));
    }

    /// <summary>Returns the content in the format that Get asks for.</summary>
    public static Ttlv Export(Ttlv content, AttributeSet attributes, KmipRequest request)
    {
        var block = content.Find(KeyBlock);
        if (request.Payload.Choice<WrapType>(KeyWrapType) == WrapType.NotWrapped && IsWrapped(content))
        {
            throw StoredWrappedError;
        }

        var asksForStoredFormat = request.Payload.Find(KeyFormatType, ItemType.Enumeration)?.Number == block?.Require(KeyFormatType).Number;
        if (asksForStoredFormat || request.Payload.Choice<KeyFormat>(KeyFormatType) is not { } wanted)
        {
            return content;
        }

        // These objects have no key block, but their bytes are already in the wanted format.
        if ((content.Tag, wanted) is (OpaqueObject, KeyFormat.Opaque) or (Certificate, KeyFormat.Raw or KeyFormat.X509))
        {
            return content;
        }

        if (block is null || content.Tag == SplitKey)
        {
            throw Unsupported(wanted);
        }

        var (format, material) = MaterialOf(content);
        var converted = (attributes.Type, wanted) switch
        {
            _ when wanted == format => material,
            (ObjectType.SymmetricKey, KeyFormat.Raw or KeyFormat.TransparentSymmetricKey or KeyFormat.Opaque)
            or (ObjectType.SecretData, KeyFormat.Raw or KeyFormat.Opaque) => material,
            (ObjectType.PublicKey or ObjectType.PrivateKey, _) => AsymmetricKeys.Convert(attributes, format, material.Span, wanted, request.Batch),
            _ => throw Unsupported(wanted),
        };
        return Ttlv.Of(content.Tag, content.Find(SecretDataType), CreateKeyBlock(wanted, converted, attributes));
    }

    public static bool IsWrapped(Ttlv content) => content.Find(KeyBlock)?.Find(KeyWrappingData, ItemType.Structure) is not null;

    internal static AwsException StoredWrappedError =>
        Refusals.Of(Reason.FeatureNotSupported, "The object was stored wrapped, so the server can only return it as it came.");

    internal static (KeyFormat Format, ReadOnlyMemory<byte> Material) MaterialOf(Ttlv content)
    {
        var block = IsWrapped(content) ? throw StoredWrappedError : content.Require(KeyBlock, ItemType.Structure);
        var format = block.Require(KeyFormatType).Choice<KeyFormat>();
        var material = block.Require(KeyValue).Only(KeyMaterial, KmipTag.Attribute, Attributes).Require(KeyMaterial);
        return format == KeyFormat.TransparentSymmetricKey
            ? (KeyFormat.Raw, material.Only(Key).Require(Key, ItemType.ByteString).Bytes)
            : (format, material.Expect(ItemType.ByteString).Bytes);
    }

    internal static AwsException Unsupported(KeyFormat format) =>
        Refusals.Of(Reason.KeyFormatTypeNotSupported, $"The format {format} is not supported for this object.");

    private static KmipTag TagOf(ObjectType type) => Enum.Parse<KmipTag>(type.ToString());

    // Checks a client's KeyBlock, adds the attributes that follow from it, and returns the object to store.
    private static Ttlv ReadBlock(Ttlv given, AttributeSet attributes)
    {
        // KeyCompressionType is accepted but not used. It applies only to EC keys, but pg_tde sends it with AES keys.
        var block = given.Require(KeyBlock).Only(KeyFormatType, KeyCompressionType, KeyValue, CryptographicAlgorithm, CryptographicLength, KeyWrappingData);
        foreach (var field in block.Items.Where(field => field.Tag is CryptographicAlgorithm or CryptographicLength))
        {
            attributes.SetOrRequireSame(field);
        }

        // Wrapped keys and formats after TransparentSymmetricKey are stored unparsed. The server only returns them.
        var value = block.Require(KeyValue);
        if (block.Require(KeyFormatType, ItemType.Enumeration).Number > (int)KeyFormat.TransparentSymmetricKey || IsWrapped(given))
        {
            return Ttlv.Of(given.Tag, block);
        }

        var (format, material) = MaterialOf(given);
        if (attributes.Type == ObjectType.SymmetricKey && format is not (KeyFormat.Raw or KeyFormat.Opaque))
        {
            throw Unsupported(format);
        }

        // Check the length only for raw keys. Rook stores 128 opaque bytes with the Cryptographic Length 256.
        if (attributes.Type == ObjectType.SymmetricKey && format == KeyFormat.Raw && SymmetricKeys.SizeOf(attributes) != material.Length)
        {
            throw Refusals.Invalid($"The key has {material.Length} bytes, which does not fit its Cryptographic Length.");
        }

        var plain = OfKey(format, material, attributes); // Also adds the digest to the attributes.
        var valueHasAttributes = value.Items.Length > 1; // The plain form would lose them.
        return valueHasAttributes ? Ttlv.Of(given.Tag, block) : plain;
    }

    private static Ttlv CreateKeyBlock(KeyFormat format, ReadOnlyMemory<byte> material, AttributeSet attributes)
    {
        var isTransparent = format == KeyFormat.TransparentSymmetricKey;
        var value = isTransparent ? Ttlv.Of(KeyMaterial, Ttlv.Of(Key, material)) : Ttlv.Of(KeyMaterial, material);
        var isKey = attributes.Type != ObjectType.SecretData;
        var algorithm = isKey ? attributes.Require(CryptographicAlgorithm) : attributes[CryptographicAlgorithm];
        var length = isKey ? attributes.Require(CryptographicLength) : attributes[CryptographicLength];
        return Ttlv.Of(KeyBlock, Ttlv.Of(KeyFormatType, format), Ttlv.Of(KeyValue, value), algorithm, length);
    }
}
