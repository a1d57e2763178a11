using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.HashAndHmac;

/// <summary>
/// The HMACs (PKCS#11 3.2, 6.18 to 6.23; FIPS 198-1). Each accepts its own key type, CKK_GENERIC_SECRET and, as in CloudHSM,
/// CKK_AES. The parameter of a _GENERAL mechanism states the length of the result. In FIPS mode, a key that creates new HMACs must have
/// at least 112 bits (SP 800-131A 10).
/// </summary>
public sealed class HmacMechanism(ulong number, string name, DigestAlgorithm hash, KeyType ownKeyType, bool isGeneral = false) : MacMechanism(number, name)
{
    public override KeySizes KeySizes => KeySizes.Secret;

    /// <summary>The hash function, if a derivation can use this mechanism as its pseudo-random function; null for a _GENERAL mechanism.</summary>
    internal DigestAlgorithm? PseudoRandomFunction => IsGeneral ? null : hash;

    protected override bool IsGeneral => isGeneral;

    protected override int FullSize => hash.Size;

    protected override MacStream Start(SecretKey key) => MacStream.Hmac(hash, key.Value);

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) =>
        objectClass == ObjectClass.SecretKey && (type is KeyType.GenericSecret or KeyType.Aes || type == ownKeyType || type == DraftKeyType);

    // The PKCS#11 draft's number for this mechanism's own key type. Stored keys and older programs still use it.
    private KeyType? DraftKeyType =>
        ownKeyType switch
        {
            KeyType.Sha3_224Hmac => KeyType.DraftSha3_224Hmac,
            KeyType.Sha3_256Hmac => KeyType.DraftSha3_256Hmac,
            KeyType.Sha3_384Hmac => KeyType.DraftSha3_384Hmac,
            KeyType.Sha3_512Hmac => KeyType.Sha3_224Hmac, // The draft's number equals the standard's for SHA3-224.
            _ => null,
        };

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        bool isTooShortForFips = mode == ClusterMode.Fips && use == Use.Sign && key.Bits < MinApprovedBits;
        return isTooShortForFips ? MechanismRefusals.KeySize : base.CheckCall(use, call, key, mode);
    }
}
