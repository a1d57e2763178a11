namespace Strongroom.Client.Keys;

/// <summary>Kinds of keys.</summary>
public enum HsmKeyKind
{
    /// <summary>A kind for which this library has no type, such as ML-DSA.</summary>
    Other,

    /// <summary>RSA.</summary>
    Rsa,

    /// <summary>Elliptic curve of NIST.</summary>
    EllipticCurve,

    /// <summary>AES.</summary>
    Aes,
}
