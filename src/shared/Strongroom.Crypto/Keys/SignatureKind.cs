namespace Strongroom.Crypto;

/// <summary>The kind of a signature scheme. It decides what the input must be.</summary>
public enum SignatureKind
{
    /// <summary>
    /// RSASSA-PKCS1-v1_5. With a digest, the input is a hash. Without a digest, the input is a complete DigestInfo, to which only the
    /// padding is added.
    /// </summary>
    Pkcs1,

    /// <summary>RSA without padding. The input is as long as the modulus and, read as a number, less than it.</summary>
    Raw,

    /// <summary>RSASSA-PSS. The input is a hash.</summary>
    Pss,

    /// <summary>
    /// ECDSA. The input is a hash. If it is longer than the curve's order, only the leftmost bits are used. A signature is r followed by s,
    /// each as long as the order.
    /// </summary>
    Ecdsa,
}
