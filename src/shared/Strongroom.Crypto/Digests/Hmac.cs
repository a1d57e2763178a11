namespace Strongroom.Crypto;

/// <summary>HMAC (FIPS 198-1) in one call.</summary>
public static unsafe class Hmac
{
    private const int MinApprovedKeySize = 14;

    private static readonly nint Mac = LibCrypto.Must(LibCrypto.EVP_MAC_fetch(LibCrypto.Context, "HMAC", LibCrypto.Properties), "EVP_MAC_fetch(HMAC)");

    /// <summary>Computes the HMAC of data, data2 and data3, concatenated. The key may have any length.</summary>
    /// <param name="output">At least <see cref="DigestAlgorithm.Size"/> bytes; exactly that many are written.</param>
    public static void Compute(
        DigestAlgorithm algorithm,
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> data,
        Span<byte> output,
        ReadOnlySpan<byte> data2 = default,
        ReadOnlySpan<byte> data3 = default
    )
    {
        var context = CreateContext(algorithm, key);
        using var contextOwner = new NativeOwner(context, LibCrypto.EVP_MAC_CTX_free);
        Update(context, data);
        Update(context, data2);
        Update(context, data3);
        Finish(context, algorithm.Size, output);
    }

    internal static nint CreateContext(DigestAlgorithm algorithm, ReadOnlySpan<byte> key)
    {
        var context = LibCrypto.Must(LibCrypto.EVP_MAC_CTX_new(Mac), "EVP_MAC_CTX_new");

        // SP 800-131A section 10 allows short keys for verifying. The HSM enforces that, so turn the FIPS check off.
        var keyCheckOff = 0;
        var isShortFipsKey = LibCrypto.FipsProvider && key.Length < MinApprovedKeySize;
        var parameters = stackalloc OsslParam[]
        {
            OsslParam.Text("digest"u8, algorithm.NativeName, algorithm.Name.Length),
            isShortFipsKey ? OsslParam.Int32("key-check"u8, &keyCheckOff) : OsslParam.End,
            OsslParam.End,
        };
        return Initialize(context, key, parameters);
    }

    /// <summary>Sets the key and returns the context. On failure, it frees the context and throws.</summary>
    internal static nint Initialize(nint context, ReadOnlySpan<byte> key, OsslParam* parameters)
    {
        // libcrypto would take a null pointer as "keep the previous key". So an empty key needs a pointer that is not null.
        fixed (byte* start = &MemoryMarshal.GetReference(key.IsEmpty ? "\0"u8 : key))
        {
            if (LibCrypto.EVP_MAC_init(context, start, (nuint)key.Length, parameters) != 1)
            {
                LibCrypto.EVP_MAC_CTX_free(context);
                throw LibCrypto.Failure("EVP_MAC_init");
            }
        }

        return context;
    }

    internal static void Update(nint context, ReadOnlySpan<byte> data)
    {
        if (!data.IsEmpty)
        {
            fixed (byte* input = data)
            {
                LibCrypto.Must(LibCrypto.EVP_MAC_update(context, input, (nuint)data.Length), "EVP_MAC_update");
            }
        }
    }

    internal static void Finish(nint context, int size, Span<byte> output)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(output.Length, size);
        fixed (byte* result = output)
        {
            nuint length;
            LibCrypto.Must(LibCrypto.EVP_MAC_final(context, result, &length, (nuint)output.Length), "EVP_MAC_final");
        }
    }
}
