namespace Strongroom.Crypto;

/// <summary>HKDF (RFC 5869): extract and expand, with SHA-256 as the default hash function.</summary>
public static unsafe class Hkdf
{
    private static readonly nint Fetched = LibCrypto.Must(LibCrypto.EVP_KDF_fetch(LibCrypto.Context, "HKDF", LibCrypto.Properties), "EVP_KDF_fetch(HKDF)");

    /// <param name="key">Input key material, at least 1 byte.</param>
    /// <param name="salt">The salt. Empty means a string of zeros.</param>
    /// <param name="info">The purpose of the derived key, for example with epoch and writer.</param>
    /// <param name="output">Receives 1 to 255 times as many bytes as the hash has.</param>
    /// <param name="steps">The steps to run. Extraction without expansion returns exactly as many bytes as the hash has.</param>
    public static void Derive(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> salt,
        ReadOnlySpan<byte> info,
        Span<byte> output,
        DigestAlgorithm? algorithm = null,
        HkdfSteps steps = HkdfSteps.ExtractAndExpand
    )
    {
        algorithm ??= DigestAlgorithm.Sha256;
        ArgumentOutOfRangeException.ThrowIfZero(key.Length);
        ArgumentOutOfRangeException.ThrowIfZero(output.Length);
        var context = LibCrypto.Must(LibCrypto.EVP_KDF_CTX_new(Fetched), "EVP_KDF_CTX_new");
        using var contextOwner = new NativeOwner(context, LibCrypto.EVP_KDF_CTX_free);
        fixed (byte* keyStart = key)
        fixed (byte* saltStart = salt)
        fixed (byte* infoStart = info)
        fixed (byte* result = output)
        {
            var parameters = stackalloc OsslParam[6];
            var count = 0;
            var mode = (int)steps;
            parameters[count++] = OsslParam.Int32("mode"u8, &mode);
            parameters[count++] = OsslParam.Text("digest"u8, algorithm.NativeName, algorithm.Name.Length);
            parameters[count++] = OsslParam.Octets("key"u8, keyStart, key.Length);
            if (!salt.IsEmpty)
            {
                parameters[count++] = OsslParam.Octets("salt"u8, saltStart, salt.Length);
            }

            if (!info.IsEmpty)
            {
                parameters[count++] = OsslParam.Octets("info"u8, infoStart, info.Length);
            }

            parameters[count] = OsslParam.End;
            LibCrypto.Must(LibCrypto.EVP_KDF_derive(context, result, (nuint)output.Length, parameters), "EVP_KDF_derive(HKDF)");
        }
    }

    /// <summary>Like <see cref="Derive"/>, but returns a key of this many bytes in locked memory.</summary>
    public static SecretBuffer DeriveKey(ReadOnlySpan<byte> key, ReadOnlySpan<byte> salt, ReadOnlySpan<byte> info, int length)
    {
        using var output = SecretBuffer.Allocate(length);
        Derive(key, salt, info, output.Span);
        return output.Move();
    }
}
