using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Attributes;

/// <summary>A value of CKA_KEY_TYPE, with its name in CloudHSM.</summary>
/// <param name="Name">The name that commands print and filters use.</param>
/// <param name="Numbers">The CKK_ numbers. A new key with this name gets the first one.</param>
internal sealed record KeyKind(string Name, params ulong[] Numbers)
{
    public static KeyKind Rsa { get; } = new("rsa", Ckk.Rsa);

    /// <summary>CloudHSM calls all curves "ec". PKCS#11 has separate types for Edwards and Montgomery.</summary>
    public static KeyKind Ec { get; } = new("ec", Ckk.Ec, Ckk.EcEdwards);

    public static KeyKind GenericSecret { get; } = new("generic-secret", Ckk.GenericSecret);

    public static KeyKind Des3 { get; } = new("des3", Ckk.Des3);

    public static KeyKind Aes { get; } = new("aes", Ckk.Aes);

    public static KeyKind MlDsa { get; } = new("ml-dsa", Ckk.MlDsa);

    /// <summary>All key types. Those that CloudHSM does not list have their PKCS#11 name.</summary>
    public static IReadOnlyList<KeyKind> All { get; } =
    [
        Rsa,
        Ec,
        Aes,
        GenericSecret,
        Des3,
        MlDsa,
        new("ec-montgomery", Ckk.EcMontgomery),
        new("hkdf", Ckk.Hkdf),
        new("ml-kem", Ckk.MlKem),
        new("sha1-hmac", Ckk.Sha1Hmac),
        new("sha224-hmac", Ckk.Sha224Hmac),
        new("sha256-hmac", Ckk.Sha256Hmac),
        new("sha384-hmac", Ckk.Sha384Hmac),
        new("sha512-hmac", Ckk.Sha512Hmac),
        // Keys of earlier releases have the second number.
        new("sha3-224-hmac", Ckk.Sha3_224Hmac, 0x33),
        new("sha3-256-hmac", Ckk.Sha3_256Hmac, 0x34),
        new("sha3-384-hmac", Ckk.Sha3_384Hmac, 0x35),
        new("sha3-512-hmac", Ckk.Sha3_512Hmac),
    ];

    public ulong Number => Numbers[0];

    public static KeyKind? Of(ulong number) => All.FirstOrDefault(kind => kind.Numbers.Contains(number));
}
