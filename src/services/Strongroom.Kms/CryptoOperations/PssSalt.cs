using System.Numerics;
using System.Security.Cryptography;

namespace Strongroom.Kms.CryptoOperations;

/// <summary>Recognizes PSS signatures whose salt is not as long as the hash, such as Vault's. It only chooses an error, and verifies nothing.</summary>
internal static class PssSalt
{
    /// <summary>Unmasks the data block (RFC 8017, 9.1.1: zeros, a 1, the salt) to measure the salt.</summary>
    public static bool DiffersFromHashLength(byte[] publicKey, string algorithm, ReadOnlySpan<byte> signature)
    {
        using var rsa = RSA.Create();
        rsa.ImportSubjectPublicKeyInfo(publicKey, out _);
        var key = rsa.ExportParameters(includePrivateParameters: false);
        var unpadded = BigInteger
            .ModPow(ToInteger(signature), ToInteger(key.Exponent), ToInteger(key.Modulus))
            .ToByteArray(isUnsigned: true, isBigEndian: true);
        byte[] encodedMessage = [.. new byte[key.Modulus!.Length - unpadded.Length], .. unpadded];
        var hash = new HashAlgorithmName("SHA" + algorithm[^3..]);
        var hashSize = CryptographicOperations.HashData(hash, ReadOnlySpan<byte>.Empty).Length;
        var hashStart = ^(hashSize + 1); // The masked block is followed by the hash and 0xBC.
        byte[] Mgf1Block(int counter) => CryptographicOperations.HashData(hash, [.. encodedMessage[hashStart..^1], 0, 0, 0, (byte)counter]);
        var mask = Enumerable.Range(0, 256).SelectMany(Mgf1Block); // Lazy: Zip takes only what it needs.
        byte[] block = [.. encodedMessage[..hashStart].Zip(mask, (masked, maskByte) => (byte)(masked ^ maskByte))];
        block[0] &= 0x7F; // The top bit is not part of the encoding.
        var isPssEncoding = encodedMessage[^1] == 0xBC;
        return isPssEncoding && block.AsSpan().TrimStart((byte)0) is [1, .. var salt] && salt.Length != hashSize;
    }

    private static BigInteger ToInteger(ReadOnlySpan<byte> bytes) => new(bytes, isUnsigned: true, isBigEndian: true);
}
