namespace Strongroom.Crypto;

/// <summary>HMAC-SHA-256, for the heads of the store.</summary>
public static class HmacSha256
{
    /// <summary>Length of an HMAC, in bytes.</summary>
    public const int Size = 32;

    /// <summary>Computes the HMAC of the concatenated parts.</summary>
    /// <param name="key">Any length.</param>
    /// <param name="data">First part.</param>
    /// <param name="output">At least 32 bytes. Exactly 32 are written.</param>
    /// <param name="data2">Second part.</param>
    /// <param name="data3">Third part.</param>
    public static void Compute(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> data,
        Span<byte> output,
        ReadOnlySpan<byte> data2 = default,
        ReadOnlySpan<byte> data3 = default
    ) => Hmac.Compute(DigestAlgorithm.Sha256, key, data, output, data2, data3);
}
