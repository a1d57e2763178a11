namespace Strongroom.Crypto;

/// <summary>The padding of RSA encryption.</summary>
public enum RsaEncryptionKind
{
    /// <summary>None.</summary>
    Raw,

    /// <summary>RSAES-PKCS1-v1_5.</summary>
    Pkcs1,

    /// <summary>RSAES-OAEP.</summary>
    Oaep,
}
