namespace Strongroom.Crypto;

/// <summary>A signature scheme with its parameters. It is small and comparable, because it is a cache key.</summary>
/// <param name="Digest">The hash function that made the input. Optional for Pkcs1, absent for Ecdsa.</param>
/// <param name="Mgf">For PSS: the hash function of the mask generation function.</param>
/// <param name="SaltLength">For PSS: length of the salt, in bytes.</param>
public readonly record struct SignatureScheme(SignatureKind Kind, DigestAlgorithm? Digest = null, DigestAlgorithm? Mgf = null, int SaltLength = 0)
{
    /// <summary>PKCS#1 v1.5 for any input.</summary>
    public static SignatureScheme Pkcs1Raw => new(SignatureKind.Pkcs1);

    /// <summary>RSA without padding.</summary>
    public static SignatureScheme RsaRaw => new(SignatureKind.Raw);

    /// <summary>ECDSA for a hash.</summary>
    public static SignatureScheme Ecdsa => new(SignatureKind.Ecdsa);

    /// <summary>PKCS#1 v1.5 for a hash.</summary>
    public static SignatureScheme Pkcs1(DigestAlgorithm digest) => new(SignatureKind.Pkcs1, digest);

    /// <summary>PSS for a hash.</summary>
    public static SignatureScheme Pss(DigestAlgorithm digest, DigestAlgorithm mgf, int saltLength) => new(SignatureKind.Pss, digest, mgf, saltLength);
}
