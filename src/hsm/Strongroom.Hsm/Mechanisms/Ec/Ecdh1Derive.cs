using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Ec;

// CKM_ECDH1_DERIVE, PKCS#11 3.2, 6.3.17; SP 800-56A 5.7.1.2. With CKD_NULL the key is the end of the shared x coordinate. Otherwise it is
// derived with the function of X9.63 and any hash function. A public point that is not on the key's curve is refused, and for X25519 (RFC
// 7748 6.1) also a point of low order.
public sealed class Ecdh1Derive(ulong number, string name) : Mechanism(number, name)
{
    public override MechanismFlags Flags => MechanismFlags.Derive | MechanismFlags.EcPrimeField | MechanismFlags.EcNamedCurve | MechanismFlags.EcUncompressed;

    public override KeySizes KeySizes => KeySizes.Ec;

    public override ParameterShape Shape => ParameterShape.Ecdh;

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) =>
        objectClass == ObjectClass.PrivateKey && type is (KeyType.Ec or KeyType.EcMontgomery);

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        bool hasKdf = call.Hash != Ckd.Null; // Hash carries the KDF, and Aad the shared data
        if (hasKdf && HashOfKdf(call.Hash) is null)
        {
            return MechanismRefusals.KdfUnknown;
        }

        if (!hasKdf && !call.Aad.GetValueOrDefault().IsEmpty)
        {
            return MechanismRefusals.SharedDataUnused;
        }

        if (mode == ClusterMode.Fips && key is RawKey) // X25519
        {
            return MechanismRefusals.NotApproved;
        }

        return ReadPeerPoint(key, call).IsEmpty ? MechanismRefusals.PeerInvalid : Outcome.Ok;
    }

    // Without a KDF, the default length is that of the shared secret. With one, the template must give it.
    protected override int? DefaultKeyLength(in MechanismCall call, KeyMaterial baseKey)
    {
        int secretLength = baseKey is EcKey ec ? ec.Curve.Size : RawCurve.KeySize;
        return call.Hash == Ckd.Null ? secretLength : null;
    }

    protected override Outcome<SecretBuffer> DeriveChecked(in MechanismCall call, KeyMaterial baseKey, int length)
    {
        var key = (AsymmetricKey)baseKey;
        using var peer = TryOpenPeerKey(key, call);
        using var secret = peer is null ? null : key.Evp.Agree(peer);
        if (secret is null)
        {
            return MechanismRefusals.PeerInvalid;
        }

        if (HashOfKdf(call.Hash) is { } hash)
        {
            using var output = SecretBuffer.Allocate(length);
            X963Kdf.Derive(hash, secret.Span, call.Aad.GetValueOrDefault().Span, output.Span);
            return output.Move();
        }

        // Without a KDF, the key is the last bytes of the secret (PKCS#11 3.2, 6.3.17).
        return length <= secret.Length ? SecretBuffer.CopyOf(secret.Span[^length..]) : KeyRefusals.LengthInvalid.On(AttributeType.ValueLen);
    }

    private static ReadOnlySpan<byte> ReadPeerPoint(KeyMaterial key, in MechanismCall call)
    {
        var given = call.Iv.GetValueOrDefault().Span; // Iv carries the other party's public point
        return key is EcKey ec ? EcPoint.FromAttribute(ec.Curve, given) : RawImport.ReadPoint(given);
    }

    private static EvpKey? TryOpenPeerKey(AsymmetricKey key, in MechanismCall call)
    {
        var point = ReadPeerPoint(key, call);
        if (key is RawKey raw)
        {
            return EvpKey.OpenRawPublic(raw.Curve, point);
        }

        return EvpKey.TryOpenEcPublic(((EcKey)key).Curve, point, out var peer) ? peer : null;
    }

    private static DigestAlgorithm? HashOfKdf(ulong? function) =>
        function switch
        {
            Ckd.Sha1Kdf => DigestAlgorithm.Sha1,
            Ckd.Sha224Kdf => DigestAlgorithm.Sha224,
            Ckd.Sha256Kdf => DigestAlgorithm.Sha256,
            Ckd.Sha384Kdf => DigestAlgorithm.Sha384,
            Ckd.Sha512Kdf => DigestAlgorithm.Sha512,
            Ckd.Sha3_224Kdf => DigestAlgorithm.Sha3_224,
            Ckd.Sha3_256Kdf => DigestAlgorithm.Sha3_256,
            Ckd.Sha3_384Kdf => DigestAlgorithm.Sha3_384,
            Ckd.Sha3_512Kdf => DigestAlgorithm.Sha3_512,
            _ => null,
        };
}
