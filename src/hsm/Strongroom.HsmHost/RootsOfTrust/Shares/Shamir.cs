using System.Runtime.InteropServices;

namespace Strongroom.HsmHost.RootsOfTrust.Shares;

/// <summary>Shamir's secret sharing (ISO/IEC 19592-2) in GF(256) by libgfshare, loaded at the first call.</summary>
/// <remarks>It does not detect wrong shares: <see cref="ShareSet"/> does.</remarks>
internal static unsafe partial class Shamir
{
    private const string Library = "libgfshare.so.2";

    /// <summary>Splits a secret. The share at index i has the number i + 1. The caller must dispose the shares.</summary>
    /// <exception cref="StateException">libgfshare is not installed.</exception>
    public static SecretBuffer[] Split(SecretBuffer secret, int threshold, int count)
    {
        LoadLibrary();
        var numbers = Enumerable.Range(1, count).Select(number => (byte)number).ToArray();
        var context = RequireAllocated(gfshare_ctx_init_enc(numbers, (uint)count, (byte)threshold, (uint)secret.Length));
        try
        {
            gfshare_ctx_enc_setsecret(context, secret.Span);
            var shares = new SecretBuffer[count];
            for (var index = 0; index < count; index++)
            {
                shares[index] = SecretBuffer.Allocate(secret.Length);
                gfshare_ctx_enc_getshare(context, (byte)index, shares[index].Span);
            }

            return shares;
        }
        finally
        {
            gfshare_ctx_free(context);
        }
    }

    /// <summary>Combines shares that have different numbers. With too few shares, the result is wrong.</summary>
    /// <exception cref="StateException">libgfshare is not installed.</exception>
    public static SecretBuffer Combine(IReadOnlyList<Share> shares)
    {
        LoadLibrary();
        var numbers = shares.Select(share => (byte)share.Number).ToArray();
        var context = RequireAllocated(gfshare_ctx_init_dec(numbers, (uint)shares.Count, Share.Size));
        try
        {
            for (var index = 0; index < shares.Count; index++)
            {
                gfshare_ctx_dec_giveshare(context, (byte)index, shares[index].Value.Span);
            }

            using var secret = SecretBuffer.Allocate(Share.Size);
            gfshare_ctx_dec_extract(context, secret.Span);
            return secret.Move();
        }
        finally
        {
            gfshare_ctx_free(context);
        }
    }

    /// <summary>Loads libgfshare and gives it our random generator, which it also uses to overwrite its buffers.</summary>
    /// <exception cref="StateException">libgfshare is not installed.</exception>
    public static void LoadLibrary()
    {
        if (!NativeLibrary.TryLoad(Library, out var library))
        {
            throw new StateException($"key shares need {Library}, which is not installed. Run: apt-get install libgfshare2");
        }

        var fillRandVariable = (delegate* unmanaged<byte*, uint, void>*)NativeLibrary.GetExport(library, "gfshare_fill_rand");
        *fillRandVariable = &FillRandom;
    }

    // An exception here ends the process. That is intended: libgfshare has no way to report a failed generator.
    [UnmanagedCallersOnly]
    private static void FillRandom(byte* output, uint length) => RandomSource.FillSecret(new Span<byte>(output, (int)length));

    private static nint RequireAllocated(nint context) => context != 0 ? context : throw new StateException("libgfshare has no memory");

    [LibraryImport(Library)]
    private static partial nint gfshare_ctx_init_enc(ReadOnlySpan<byte> numbers, uint count, byte threshold, uint size);

    [LibraryImport(Library)]
    private static partial nint gfshare_ctx_init_dec(ReadOnlySpan<byte> numbers, uint count, uint size);

    [LibraryImport(Library)]
    private static partial void gfshare_ctx_enc_setsecret(nint context, ReadOnlySpan<byte> secret);

    [LibraryImport(Library)]
    private static partial void gfshare_ctx_enc_getshare(nint context, byte index, Span<byte> share);

    [LibraryImport(Library)]
    private static partial void gfshare_ctx_dec_giveshare(nint context, byte index, ReadOnlySpan<byte> share);

    [LibraryImport(Library)]
    private static partial void gfshare_ctx_dec_extract(nint context, Span<byte> secret);

    [LibraryImport(Library)]
    private static partial void gfshare_ctx_free(nint context);
}
