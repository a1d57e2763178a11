namespace Strongroom.Hsm.Authorization;

/// <summary>
/// Decides which attributes keep an escrow key able to unwrap. An escrow key is a trusted AES or RSA key, or the private half of one.
/// Every change that is not listed here is refused.
/// </summary>
internal static class EscrowAttributes
{
    // Unwrapping does not depend on these flags.
    private const ObjectFlags Changeable =
        ObjectFlags.Copyable
        | ObjectFlags.Destroyable
        | ObjectFlags.Sensitive
        | ObjectFlags.Extractable
        | ObjectFlags.WrapWithTrusted
        | ObjectFlags.Encrypt
        | ObjectFlags.Decrypt
        | ObjectFlags.Sign
        | ObjectFlags.SignRecover
        | ObjectFlags.Verify
        | ObjectFlags.VerifyRecover
        | ObjectFlags.Derive
        | ObjectFlags.Wrap;

    /// <summary>Whether only label, id and harmless flags have changed. CKA_UNWRAP can only be turned on.</summary>
    public static bool Permits(HsmObject item, HsmObject changed)
    {
        ObjectFlags permitted = Changeable | (changed.Flags & ObjectFlags.Unwrap);
        return ((item.Flags ^ changed.Flags) & ~permitted) == 0 && PackWithoutLabelAndId(item).Span.SequenceEqual(PackWithoutLabelAndId(changed).Span);
    }

    /// <summary>Whether a key can unwrap everything that a trusted key wraps. The owner of a modifiable key can turn CKA_UNWRAP on.</summary>
    /// <param name="key">The trusted secret key itself, or a private half.</param>
    public static bool CanRecover(HsmObject key, HsmObject trusted)
    {
        if (!key.Has(ObjectFlags.Unwrap | ObjectFlags.Modifiable)) // Has neither flag.
        {
            return false;
        }

        if (key.KeyType == KeyType.Rsa && !key.AllowsMechanism(Pkcs11.Ckm.RsaAesKeyWrap))
        {
            return false;
        }

        Dictionary<AttributeType, ReadOnlyMemory<byte>> ofWrapped = ReadTemplate(trusted, AttributeType.WrapTemplate);
        return ReadTemplate(key, AttributeType.UnwrapTemplate).All(required => FitsEveryKey(required.Key, required.Value.Span, ofWrapped));
    }

    // Whether this attribute of an unwrap template works for every key that the trusted key can wrap.
    // Any other attribute could make the unwrapping fail, or make the unwrapped key useless.
    private static bool FitsEveryKey(AttributeType type, ReadOnlySpan<byte> value, Dictionary<AttributeType, ReadOnlyMemory<byte>> ofWrapped) =>
        type switch
        {
            AttributeType.Extractable or AttributeType.WrapWithTrusted => true,
            AttributeType.Sensitive or AttributeType.Private => value is [1],
            AttributeType.Class or AttributeType.KeyType or AttributeType.ValueLen => value.SequenceEqual(ofWrapped.GetValueOrDefault(type).Span),
            _ => false,
        };

    private static Dictionary<AttributeType, ReadOnlyMemory<byte>> ReadTemplate(HsmObject key, AttributeType type) =>
        key.Attributes.TryGet(type, out ReadOnlyMemory<byte> packed) ? AttributeBlob.Read(packed.Span).Unpack() : [];

    private static ReadOnlyMemory<byte> PackWithoutLabelAndId(HsmObject key)
    {
        Dictionary<AttributeType, ReadOnlyMemory<byte>> values = key.Attributes.Unpack();
        values.Remove(AttributeType.Label);
        values.Remove(AttributeType.Id);
        return AttributeBlob.Pack(values).Bytes;
    }
}
