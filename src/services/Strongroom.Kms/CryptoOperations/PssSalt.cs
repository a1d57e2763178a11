using System.Numerics;
using System.Security.Cryptography;

namespace Strongroom.Kms.CryptoOperations;

/// <summary>Recognizes PSS signatures whose salt is not as long as the hash, such as Vault's. It only chooses an error, and verifies nothing.</summary>
internal static class PssSalt
{
    /// <summary>RFC 8017, 9.1.1: the block under the mask has zeros, a 1, and the salt.</summary>
    public static bool HasOtherLength(byte[] publicKey, string algorithm, ReadOnlySpan<byte> signature)
    {
        using var rsa = RSA.Create();
        rsa.ImportSubjectPublicKeyInfo(publicKey, out _);
        var key = rsa.ExportParameters(includePrivateParameters: false);
        var digits = BigInteger.ModPow(Number(signature), Number(key.Exponent), Number(key.Modulus)).ToByteArray(isUnsigned: true, isBigEndian: true);
        byte[] encoded = [.. new byte[key.Modulus!.Length - digits.Length], .. digits];
        var hash = new HashAlgorithmName("SHA" + algorithm[^3..]);
        var size = CryptographicOperations.HashData(hash, ReadOnlySpan<byte>.Empty).Length;
        var mask = Enumerable.Range(0, 256).SelectMany(i => CryptographicOperations.HashData(hash, [.. encoded[^(size + 1)..^1], 0, 0, 0, (byte)i]));
        byte[] block = [.. encoded[..^(size + 1)].Zip(mask, (one, other) => (byte)(one ^ other))];
        block[0] &= 0x7F;
        return encoded[^1] == 0xBC && block.AsSpan().TrimStart((byte)0) is [1, .. var salt] && salt.Length != size;
    }

    private static BigInteger Number(ReadOnlySpan<byte> bytes) => new(bytes, isUnsigned: true, isBigEndian: true);
}
