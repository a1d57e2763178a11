using BouncyCastle25519 = Org.BouncyCastle.Math.EC.Rfc8032.Ed25519;

namespace Strongroom.Crypto;

/// <summary>Ed25519ph and Ed25519ctx (RFC 8032 5.1), for NON_FIPS clusters. libcrypto 3.0 lacks them.</summary>
public static class Ed25519Variant
{
    /// <summary>The longest context in bytes (RFC 8032 5.1).</summary>
    public const int LongestContext = 255;

    /// <summary>Signs with a 32-byte seed. The signature has 64 bytes.</summary>
    /// <param name="context">At most 255 bytes. Ed25519ctx needs at least one.</param>
    /// <param name="data">The data or its hash, depending on the form.</param>
    public static void Sign(ReadOnlySpan<byte> seed, Ed25519Form form, ReadOnlySpan<byte> context, ReadOnlySpan<byte> data, Span<byte> signature)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(seed.Length, RawCurve.KeySize);

        using var secret = new PinnedCopy(seed);
        var input = HashIfPrehash(form, data);
        var result = new byte[Ed25519.SignatureSize];
        if (form == Ed25519Form.Context)
        {
            BouncyCastle25519.Sign(secret.Bytes, 0, context.ToArray(), input, 0, input.Length, result, 0);
        }
        else
        {
            BouncyCastle25519.SignPrehash(secret.Bytes, 0, context.ToArray(), input, 0, result, 0);
        }

        result.CopyTo(signature);
    }

    public static bool Verify(ReadOnlySpan<byte> publicKey, Ed25519Form form, ReadOnlySpan<byte> context, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        if (signature.Length != Ed25519.SignatureSize)
        {
            return false;
        }

        var input = HashIfPrehash(form, data);
        // BouncyCastle takes each array with an offset, which is always 0 here.
        return form == Ed25519Form.Context
            ? BouncyCastle25519.Verify(signature.ToArray(), 0, publicKey.ToArray(), 0, context.ToArray(), input, 0, input.Length)
            : BouncyCastle25519.VerifyPrehash(signature.ToArray(), 0, publicKey.ToArray(), 0, context.ToArray(), input, 0);
    }

    private static byte[] HashIfPrehash(Ed25519Form form, ReadOnlySpan<byte> data)
    {
        if (form != Ed25519Form.Prehash)
        {
            return data.ToArray();
        }

        var hash = new byte[DigestAlgorithm.Sha512.Size];
        Digest.Compute(DigestAlgorithm.Sha512, data, hash);
        return hash;
    }
}
