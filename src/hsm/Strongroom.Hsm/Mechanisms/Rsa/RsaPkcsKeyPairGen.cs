using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_RSA_PKCS_KEY_PAIR_GEN, PKCS#11 3.2, 6.1.4; FIPS 186-5 A.1. The key has 2048 to 4096 bits in steps of 256, or 8192. The exponent must
// be odd and at least 65537, which is the default.
public sealed class RsaPkcsKeyPairGen(ulong number, string name) : Mechanism(number, name)
{
    private static readonly byte[] DefaultExponent = [1, 0, 1];

    public override MechanismFlags Flags => MechanismFlags.GenerateKeyPair;

    public override KeySizes KeySizes => KeySizes.Rsa;

    public override KeyType? GeneratedType => KeyType.Rsa;

    protected override Outcome<KeyPair> GenerateKeyPairChecked(ReadOnlySpan<RawAttribute> publicTemplate, ClusterMode mode)
    {
        var bits = publicTemplate.FindNumber(AttributeType.ModulusBits);
        if (!bits.IsOk)
        {
            return bits.Cause;
        }

        if (!RsaImport.IsSizeAllowed(bits.Value))
        {
            return KeyRefusals.LengthInvalid.On(AttributeType.ModulusBits);
        }

        if (!publicTemplate.TryFind(AttributeType.PublicExponent, out var exponent))
        {
            exponent = DefaultExponent;
        }

        if (!RsaImport.IsExponentAllowed(exponent, RsaImport.MinApprovedExponent))
        {
            return KeyRefusals.ComponentInvalid.On(AttributeType.PublicExponent);
        }

        byte[] littleEndian = exponent.TrimStart((byte)0).ToArray();
        Array.Reverse(littleEndian); // libcrypto needs little-endian numbers
        var key = EvpKey.GenerateRsa(bits.Value, littleEndian);
        using var modulus = key.ReadNumber("n");
        return new KeyPair(new RsaKey(ObjectClass.PublicKey, EvpKey.OpenRsaPublic(modulus.Span, littleEndian)), new RsaKey(ObjectClass.PrivateKey, key));
    }
}
