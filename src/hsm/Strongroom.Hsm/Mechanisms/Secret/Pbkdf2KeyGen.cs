using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Secret;

// CKM_PKCS5_PBKD2, PKCS#11 3.2, 6.31; RFC 8018 5.2. C_GenerateKey derives a key from a password; the template contains the key type. In
// FIPS mode SP 800-132 5 applies: the salt needs at least 16 bytes, the key at least 14, and there must be at least 1000 iterations. The
// number of iterations is limited, because each call uses a processor core until it ends.
public sealed class Pbkdf2KeyGen() : Mechanism(Ckm.Pkcs5Pbkd2, "CKM_PKCS5_PBKD2")
{
    private const ulong MaxIterations = 1 << 24; // the longest test of RFC 6070
    private const ulong MinApprovedIterations = 1000;
    private const int MinApprovedSalt = 16;
    private const int MinApprovedLength = 14;
    private const int Des3Length = 24;

    public override MechanismFlags Flags => MechanismFlags.Generate;

    public override KeySizes KeySizes => KeySizes.Secret;

    public override ParameterShape Shape => ParameterShape.Pbkdf2;

    public override bool GeneratesTypeOfTemplate => true;

    public override bool GeneratesFromPassword => true;

    protected override Outcome<KeyMaterial> GenerateKeyChecked(in MechanismCall call, ReadOnlySpan<RawAttribute> template, ClusterMode mode)
    {
        var isFips = mode == ClusterMode.Fips;
        var salt = call.Iv.GetValueOrDefault().Span;
        if (HashOfPrf(call.Hash) is not { } hash)
        {
            return MechanismRefusals.Pbkdf2Function;
        }

        var iterations = call.Bits;
        bool isWeak = iterations < MinApprovedIterations || salt.Length < MinApprovedSalt;
        if (iterations is not (>= 1 and <= MaxIterations) || (isFips && isWeak))
        {
            return MechanismRefusals.Pbkdf2Weak;
        }

        var keyType = template.FindNumber(AttributeType.KeyType);
        if (!keyType.IsOk)
        {
            return keyType.Cause;
        }

        var type = (KeyType)keyType.Value;
        var length = type == KeyType.Des3 ? Des3Length : template.FindNumber(AttributeType.ValueLen);
        if (!length.IsOk)
        {
            return length.Cause;
        }

        if (new KeyTarget(ObjectClass.SecretKey, type).ResolveLength(length.Value, mode) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        var password = call.Aad.GetValueOrDefault().Span;
        return isFips && length.Value < MinApprovedLength
            ? KeyRefusals.LengthInvalid.On(AttributeType.ValueLen)
            : new SecretKey(type, Pbkdf2.DeriveKey(hash, password, salt, iterations.Value, length.Value));
    }

    // Maps the numbers of CKP_PKCS5_PBKD2_HMAC_SHA1 and so on. Null if the function is not supported.
    private static DigestAlgorithm? HashOfPrf(ulong? function) =>
        function switch
        {
            1 => DigestAlgorithm.Sha1,
            3 => DigestAlgorithm.Sha224,
            4 => DigestAlgorithm.Sha256,
            5 => DigestAlgorithm.Sha384,
            6 => DigestAlgorithm.Sha512,
            7 => DigestAlgorithm.Sha512_224,
            8 => DigestAlgorithm.Sha512_256,
            _ => null,
        };
}
