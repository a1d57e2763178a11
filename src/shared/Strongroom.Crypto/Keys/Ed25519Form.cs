namespace Strongroom.Crypto;

/// <summary>The variants of Ed25519 in RFC 8032 5.1, and whether the input is the data or its hash.</summary>
public enum Ed25519Form
{
    /// <summary>Ed25519ctx: the input is the data. The context has at least one byte.</summary>
    Context,

    /// <summary>Ed25519ph: the input is the data, which we hash.</summary>
    Prehash,

    /// <summary>Ed25519ph: the input is the SHA-512 hash of the data, 64 bytes.</summary>
    Digest,
}
