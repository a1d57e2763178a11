namespace Strongroom.Crypto;

/// <summary>An RSA encryption scheme with its parameters (RFC 8017 7).</summary>
/// <param name="Digest">For OAEP: the hash function for the label.</param>
/// <param name="Mgf">For OAEP: the hash function of the mask generation function.</param>
/// <param name="Label">For OAEP: the label; may be empty.</param>
public readonly record struct RsaEncryption(
    RsaEncryptionKind Kind,
    DigestAlgorithm? Digest = null,
    DigestAlgorithm? Mgf = null,
    ReadOnlyMemory<byte> Label = default
)
{
    /// <summary>RSA without padding. Input and output are as long as the modulus.</summary>
    public static RsaEncryption Raw => new(RsaEncryptionKind.Raw);

    /// <summary>RSAES-PKCS1-v1_5.</summary>
    public static RsaEncryption Pkcs1 => new(RsaEncryptionKind.Pkcs1);

    public static RsaEncryption Oaep(DigestAlgorithm digest, DigestAlgorithm mgf, ReadOnlyMemory<byte> label) =>
        new(RsaEncryptionKind.Oaep, digest, mgf, label);

    /// <summary>The longest input, in bytes. Negative if the modulus is too short for the hash function.</summary>
    /// <param name="size">Length of the modulus, in bytes.</param>
    public int LongestInput(int size) =>
        Kind switch
        {
            RsaEncryptionKind.Raw => size,
            RsaEncryptionKind.Pkcs1 => size - 11,
            _ => size - 2 * Digest!.Size - 2,
        };
}
