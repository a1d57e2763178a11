using System.Numerics;
using System.Security.Cryptography;

namespace Strongroom.Kms.Use;

/// <summary>Recognizes the signatures that Vault makes by default. It only chooses an error, and verifies nothing: FIPS providers refuse such a salt.</summary>
internal static class PssSalt
{
    /// <summary>RFC 8017, 9.1.1: with the longest salt, the block under the mask begins with 1 instead of 0.</summary>
    public static bool IsLongest(byte[] publicKey, string algorithm, ReadOnlySpan<byte> signature)
    {
        using var rsa = RSA.Create();
        rsa.ImportSubjectPublicKeyInfo(publicKey, out _);
        var key = rsa.ExportParameters(includePrivateParameters: false);
        var digits = BigInteger.ModPow(Number(signature), Number(key.Exponent), Number(key.Modulus)).ToByteArray(isUnsigned: true, isBigEndian: true);
        byte[] block = [.. new byte[key.Modulus!.Length - digits.Length], .. digits];
        using var mask = IncrementalHash.CreateHash(new("SHA" + algorithm[^3..]));
        mask.AppendData([.. block[^(mask.HashLengthInBytes + 1)..^1], 0, 0, 0, 0]);
        return block[^1] == 0xBC && ((block[0] ^ mask.GetHashAndReset()[0]) & 0x7F) == 1;
    }

    private static BigInteger Number(ReadOnlySpan<byte> bytes) => new(bytes, isUnsigned: true, isBigEndian: true);
}
