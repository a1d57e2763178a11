namespace Strongroom.Crypto;

/// <summary>HMAC-SHA-256, for the heads of the store.</summary>
public static class HmacSha256
{
    /// <summary>Length of an HMAC, in bytes.</summary>
    public const int Size = 32;

    /// <summary>Computes the HMAC of data, data2 and data3, concatenated. The key may have any length.</summary>
    /// <param name="output">At least 32 bytes. Exactly 32 are written.</param>
    public static void Compute(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> data,
        Span<byte> output,
        ReadOnlySpan<byte> data2 = default,
        ReadOnlySpan<byte> data3 = default
    ) => Hmac.Compute(DigestAlgorithm.Sha256, key, data, output, data2, data3);
}
