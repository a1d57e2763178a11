using System.Formats.Asn1;
using System.Text;
using Strongroom.Files;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>A persistent key that can't be exported, as the key store creates it.</summary>
/// <param name="Uses">The attributes that permit the uses of the secret or private key.</param>
/// <param name="Parameters">The size or curve. For a pair, these are the attributes of the public key.</param>
internal sealed record KeyTemplate(KeyName Name, ulong Mechanism, ulong[] Uses, WireAttribute[] Parameters)
{
    private readonly WireAttribute _pairId = new(Cka.Id, KeyPairId.CreateProvisional());

    /// <summary>Empty for a secret key.</summary>
    public WireAttribute[] PublicKeyAttributes => IsPair ? [.. Parameters, _pairId, Label(Name.Label), Flag(Cka.Token)] : [];

    private bool IsPair => Name.Class == Cko.PrivateKey;

    public static KeyTemplate Rsa(string label, int keySize) =>
        new(
            new KeyName(label, HsmKeyKind.Rsa),
            Ckm.RsaPkcsKeyPairGen,
            Uses: [Cka.Sign, Cka.Decrypt],
            [Flag(Cka.Verify), Flag(Cka.Encrypt), Number(Cka.ModulusBits, (ulong)keySize), new(Cka.PublicExponent, new byte[] { 1, 0, 1 })]
        );

    public static KeyTemplate ECDsa(string label, ECCurve curve) =>
        new(new KeyName(label, HsmKeyKind.EllipticCurve), Ckm.EcKeyPairGen, Uses: [Cka.Sign], [Flag(Cka.Verify), Curve(curve)]);

    public static KeyTemplate ECDiffieHellman(string label, ECCurve curve) =>
        new(new KeyName(label, HsmKeyKind.EllipticCurve), Ckm.EcKeyPairGen, Uses: [Cka.Derive], [Curve(curve)]);

    public static KeyTemplate Aes(string label) =>
        new(new KeyName(label, HsmKeyKind.Aes), Ckm.AesKeyGen, Uses: [Cka.Encrypt, Cka.Decrypt], [Number(Cka.ValueLen, 32)]);

    public static WireAttribute Label(string label) => new(Cka.Label, Encoding.UTF8.GetBytes(label));

    public static WireAttribute Flag(ulong type, bool value = true) => new(type, new[] { value ? (byte)1 : (byte)0 });

    public static WireAttribute Number(ulong type, ulong value) => new(type, BitConverter.GetBytes(value));

    /// <summary>The attributes of the secret or private key.</summary>
    public WireAttribute[] BuildKeyAttributes()
    {
        WireAttribute[] idOrSize = IsPair ? [_pairId] : Parameters; // For a pair, the public key has the size or curve.
        return [.. idOrSize, .. Uses.Select(use => Flag(use)), Label(Name.Label), Flag(Cka.Token), Flag(Cka.Private), Flag(Cka.Extractable, false)];
    }

    private static WireAttribute Curve(ECCurve curve)
    {
        var oid = curve.Oid?.Value ?? throw new CryptographicException("HSMs support only named curves.");
        var der = new AsnWriter(AsnEncodingRules.DER);
        der.WriteObjectIdentifier(oid);
        return new(Cka.EcParams, der.Encode());
    }
}
