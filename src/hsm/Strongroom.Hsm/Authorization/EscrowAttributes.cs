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

    /// <summary>Whether the owner may make this change. CKA_UNWRAP can only be turned on.</summary>
    public static bool Permits(HsmObject item, HsmObject changed)
    {
        ObjectFlags permitted = Changeable | (changed.Flags & ObjectFlags.Unwrap);
        return ((item.Flags ^ changed.Flags) & ~permitted) == 0 && WithoutNames(item).Span.SequenceEqual(WithoutNames(changed).Span);
    }

    /// <summary>Whether a private RSA key has lost the use that an escrow needs, and nobody can turn it on again.</summary>
    public static bool NeverUnwraps(HsmObject key) => !key.Has(ObjectFlags.Unwrap | ObjectFlags.Modifiable) || !key.Allows(Pkcs11.Ckm.RsaAesKeyWrap);

    private static ReadOnlyMemory<byte> WithoutNames(HsmObject key)
    {
        Dictionary<AttributeType, ReadOnlyMemory<byte>> values = key.Attributes.Unpack();
        values.Remove(AttributeType.Label);
        values.Remove(AttributeType.Id);
        return AttributeBlob.Pack(values).Bytes;
    }
}
