using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms.HashAndHmac;

namespace Strongroom.Hsm.Mechanisms.Rsa;

/// <summary>
/// The family of RSASSA-PSS (RFC 8017 8.1). The parameter contains hash function, mask generation function and length of the salt. In FIPS
/// mode the salt must not be longer than the hash (FIPS 186-5 5.4).
/// </summary>
/// <param name="dataHash">
/// Null for CKM_RSA_PKCS_PSS (PKCS#11 3.2, 6.1.10), whose input is a hash that must fit the parameter. Otherwise
/// (6.1.14) the parameter must name the same function. SHA-1 only verifies in FIPS mode (SP 800-131A 3).
/// </param>
public sealed class RsaPssMechanism(ulong number, string name, DigestAlgorithm? dataHash) : SignatureMechanism(number, name)
{
    public override KeySizes KeySizes => KeySizes.Rsa;

    public override ParameterShape Shape => ParameterShape.Pss;

    protected override DigestAlgorithm? Hash => dataHash;

    protected override KeyType KeyType => KeyType.Rsa;

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        if (HashMechanisms.FromMechanism(call.Hash) is not { } hash || HashMechanisms.FromMgf(call.Mgf) is not { } mgf || call.Bits is not { } saltLength)
        {
            return MechanismRefusals.HashUnknown;
        }

        if (Hash is not null && Hash != hash)
        {
            return MechanismRefusals.HashDiffers;
        }

        if (mode == ClusterMode.Fips && use == Use.Sign && !(hash.ApprovedForSigning && mgf.ApprovedForSigning))
        {
            return MechanismRefusals.HashWeak;
        }

        // RFC 8017 9.1.1 step 3: the encoded message contains the hash, the salt and two more bytes.
        int encodedLength = (key.Bits - 1 + 7) / 8; // one bit shorter than the modulus, rounded up to bytes
        var maxSalt = (ulong)(encodedLength - hash.Size - 2);
        var isTooLongForFips = mode == ClusterMode.Fips && saltLength > (ulong)hash.Size;
        return saltLength > maxSalt || isTooLongForFips ? MechanismRefusals.SaltLength : Outcome.Ok;
    }

    protected override SignatureScheme SchemeOf(in MechanismCall call) =>
        SignatureScheme.Pss(HashMechanisms.FromMechanism(call.Hash)!, HashMechanisms.FromMgf(call.Mgf)!, saltLength: (int)call.Bits!.Value);

    protected override (int Min, int Max) InputLengths(in MechanismCall call, AsymmetricKey key)
    {
        var size = HashMechanisms.FromMechanism(call.Hash)!.Size;
        return (size, size);
    }
}
