namespace Strongroom.Crypto;

/// <summary>
/// Generates random bytes with libcrypto's CTR-DRBG (SP 800-90A) in our own library context. Each request adds 32 new bytes from the kernel's generator. This
/// prevents a virtual machine from repeating an IV or a key after it was resumed from a snapshot. The snapshot contains the state of the DRBG, but the
/// hypervisor's generation id makes the kernel reseed its generator.
/// </summary>
public static unsafe partial class RandomSource
{
    private const int MaxRequest = 1 << 16; // SP 800-90A table 3: 2^19 bits
    private const uint Strength = 256;

    /// <summary>Generates bytes that may become public: IVs, nonces, salts and the output of C_GenerateRandom.</summary>
    public static void Fill(Span<byte> output) => Generate(LibCrypto.RAND_get0_public(LibCrypto.Context), output);

    /// <summary>
    /// Generates bytes that must stay secret: keys, seeds and one-time codes. It uses a separate generator, so that
    /// public output reveals nothing about them. SP 800-90A 8.6.7 allows this.
    /// </summary>
    public static void FillSecret(Span<byte> output) => Generate(LibCrypto.RAND_get0_private(LibCrypto.Context), output);

    /// <summary>Mixes kernel randomness into this thread's generator. Call it before each key generation.</summary>
    public static void Stir()
    {
        Span<byte> discarded = stackalloc byte[16];
        FillSecret(discarded); // Every request passes kernel randomness to the generator.
    }

    /// <summary>Implements C_SeedRandom: reseeds with the seed in addition to the operating system's entropy.</summary>
    public static void AddSeed(ReadOnlySpan<byte> seed)
    {
        Span<byte> digest = stackalloc byte[32];
        Digest.Compute(DigestAlgorithm.Sha256, seed, digest);
        fixed (byte* additional = digest)
        {
            var generator = LibCrypto.RAND_get0_primary(LibCrypto.Context);
            LibCrypto.Must(LibCrypto.EVP_RAND_reseed(generator, 0, null, 0, additional, 32), "EVP_RAND_reseed");
        }
    }

    private static void Generate(nint generator, Span<byte> output)
    {
        LibCrypto.Must(generator, "RAND_get0");
        // Kernel randomness is mixed into each request, so a VM that resumes from a snapshot repeats no output.
        var fresh = stackalloc byte[32];
        fixed (byte* start = output)
        {
            for (var offset = 0L; offset < output.Length; offset += MaxRequest)
            {
                var length = (nuint)Math.Min(MaxRequest, output.Length - offset);
                ReadKernelRandom(fresh, 32);
                LibCrypto.Must(LibCrypto.EVP_RAND_generate(generator, start + offset, length, Strength, 0, fresh, 32), "EVP_RAND_generate");
            }
        }
    }

    private static void ReadKernelRandom(byte* output, int length)
    {
        // After the kernel's generator is seeded, requests of up to 256 bytes are never interrupted (getrandom(2)). Before that, a signal
        // can interrupt them, so the request is repeated.
        while (getrandom(output, (nuint)length, 0) != length)
        {
            const int Interrupted = 4;
            if (Marshal.GetLastPInvokeError() != Interrupted)
            {
                throw new CryptoException($"getrandom: {Marshal.GetLastPInvokeErrorMessage()}");
            }
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint getrandom(byte* output, nuint length, uint flags);
}
