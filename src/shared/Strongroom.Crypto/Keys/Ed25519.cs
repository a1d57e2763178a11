namespace Strongroom.Crypto;

/// <summary>Pure Ed25519 (RFC 8032) with keys as 32 raw bytes. Client instances use it to prove their identity.</summary>
public static unsafe class Ed25519
{
    /// <summary>Length of a seed and of a public key, in bytes.</summary>
    public const int KeySize = 32;

    /// <summary>Length of a signature, in bytes.</summary>
    public const int SignatureSize = 64;

    // Clients prove their identity with Ed25519. The FIPS module 3.1.2 computes it, but does not mark it as approved.
    private const string AllowUnapproved = "-fips";

    /// <summary>Computes the 32-byte public key of a seed, which is 32 secret random bytes.</summary>
    public static void DerivePublicKey(ReadOnlySpan<byte> seed, Span<byte> publicKey)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(publicKey.Length, KeySize);
        var key = OpenPrivate(seed);
        fixed (byte* output = publicKey)
        {
            nuint length = KeySize;
            var done = LibCrypto.EVP_PKEY_get_raw_public_key(key, output, &length);
            LibCrypto.EVP_PKEY_free(key);
            LibCrypto.Must(done, "EVP_PKEY_get_raw_public_key");
        }
    }

    /// <summary>Signs data of any length with a 32-byte seed. The signature has 64 bytes.</summary>
    public static void Sign(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> data, Span<byte> signature)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(signature.Length, SignatureSize);
        var key = OpenPrivate(seed);
        using var keyOwner = new NativeOwner(key, LibCrypto.EVP_PKEY_free);
        SignWith(key, AllowUnapproved, data, signature);
    }

    internal static void SignWith(nint key, string? properties, ReadOnlySpan<byte> data, Span<byte> signature)
    {
        var context = LibCrypto.EVP_MD_CTX_new();
        using var contextOwner = new NativeOwner(context, LibCrypto.EVP_MD_CTX_free);
        fixed (byte* input = data)
        fixed (byte* output = signature)
        {
            var length = (nuint)signature.Length;
            LibCrypto.Must(LibCrypto.EVP_DigestSignInit_ex(context, null, null, LibCrypto.Context, properties, key, null), "EVP_DigestSignInit_ex");
            LibCrypto.Must(LibCrypto.EVP_DigestSign(context, output, &length, input, (nuint)data.Length), "EVP_DigestSign");
        }
    }

    /// <summary>Verifies a signature of 64 bytes with a key of 32 bytes. Other lengths return false.</summary>
    public static bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        if (publicKey.Length != KeySize || signature.Length != SignatureSize)
        {
            return false;
        }

        fixed (byte* point = publicKey)
        {
            var key = LibCrypto.EVP_PKEY_new_raw_public_key_ex(LibCrypto.Context, "ED25519", AllowUnapproved, point, KeySize);
            using var keyOwner = new NativeOwner(key, LibCrypto.EVP_PKEY_free);
            return VerifyWith(key, AllowUnapproved, data, signature);
        }
    }

    /// <summary>Verifies a signature. The key may be 0 if libcrypto could not open it; the result is then false.</summary>
    internal static bool VerifyWith(nint key, string? properties, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        var context = LibCrypto.EVP_MD_CTX_new();
        using var contextOwner = new NativeOwner(context, LibCrypto.EVP_MD_CTX_free);
        fixed (byte* input = data)
        fixed (byte* given = signature)
        {
            var isStarted = key != 0 && LibCrypto.EVP_DigestVerifyInit_ex(context, null, null, LibCrypto.Context, properties, key, null) == 1;
            var isValid = isStarted && LibCrypto.EVP_DigestVerify(context, given, (nuint)signature.Length, input, (nuint)data.Length) == 1;
            LibCrypto.ERR_clear_error();
            return isValid;
        }
    }

    private static nint OpenPrivate(ReadOnlySpan<byte> seed)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(seed.Length, KeySize);
        fixed (byte* start = seed)
        {
            var key = LibCrypto.EVP_PKEY_new_raw_private_key_ex(LibCrypto.Context, "ED25519", AllowUnapproved, start, KeySize);
            return LibCrypto.Must(key, "EVP_PKEY_new_raw_private_key_ex");
        }
    }
}
