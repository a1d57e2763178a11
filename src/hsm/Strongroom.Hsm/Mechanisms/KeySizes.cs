namespace Strongroom.Hsm.Mechanisms;

/// <summary>The key sizes for C_GetMechanismInfo, in the unit that PKCS#11 defines for the mechanism. All zero if a mechanism has no key.</summary>
/// <param name="UnitBits">Bits of the unit: 8 for mechanisms that count bytes (AES), 1 for those that count bits (RSA, EC).</param>
public readonly record struct KeySizes(int Min, int Max, int UnitBits)
{
    public static KeySizes None => default;

    /// <summary>AES keys, in bytes.</summary>
    public static KeySizes Aes => new(16, 32, 8);

    /// <summary>Triple DES keys, in bytes.</summary>
    public static KeySizes Des3 => new(24, 24, 8);

    /// <summary>RSA keys, in bits.</summary>
    public static KeySizes Rsa => new(2048, 8192, 1);

    /// <summary>RSA keys for verification, in bits. This includes the keys of old signatures.</summary>
    public static KeySizes OldRsa => Rsa with { Min = 1024 };

    /// <summary>EC keys, in bits.</summary>
    public static KeySizes Ec => new(224, 521, 1);

    /// <summary>Ed25519 and X25519 keys, in bits.</summary>
    public static KeySizes Raw => new(Keys.RawKey.CurveBits, Keys.RawKey.CurveBits, 1);

    /// <summary>ML-DSA keys, in bytes of the public key.</summary>
    public static KeySizes MlDsa => new(Crypto.MlDsaParameterSet.MlDsa44.PublicKeySize, Crypto.MlDsaParameterSet.MlDsa87.PublicKeySize, 8);

    /// <summary>ML-KEM keys, in bytes of the public key.</summary>
    public static KeySizes MlKem => new(Crypto.MlKemParameterSet.MlKem512.PublicKeySize, Crypto.MlKemParameterSet.MlKem1024.PublicKeySize, 8);

    /// <summary>Generic secrets, in bytes.</summary>
    public static KeySizes Secret => new(1, Keys.SecretKey.MaxLength, 8);

    public bool Contains(int bits) => bits >= Min * UnitBits && bits <= Max * UnitBits;
}
