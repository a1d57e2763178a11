using System.Runtime.InteropServices;

namespace Strongroom.HsmHost.Hardening;

/// <summary>
/// Makes the C library overwrite memory when it is freed. libcrypto clears keys itself. But RSA_check_key frees a secret number uncleared, and
/// the connections that the HSM opens with SslStream leave their last record in libssl's buffer.
/// Memory is not overwritten in two places:
/// - Blocks of up to 1 KiB in malloc's per-thread caches. The launcher turns these caches off, and the HSM refuses to start with them
/// (glibc manual, "Memory Allocation Tunables").
/// - The last 8 bytes of a block (free_perturb in glibc's malloc.c). Functions of libcrypto that free a key there without clearing it are
/// not used.
/// </summary>
internal static partial class FreedMemory
{
    /// <summary>The environment variable that the launcher sets.</summary>
    public const string Tunables = "GLIBC_TUNABLES";

    public const string WithoutThreadCaches = "glibc.malloc.tcache_count=0";

    private const int Perturb = -6; // M_PERTURB, mallopt(3).
    private const int Filling = 0xDB;

    /// <summary>Turns on overwriting, for all threads.</summary>
    /// <exception cref="StartRefusedException">This C library does not support it.</exception>
    public static void Overwrite()
    {
        if (mallopt(Perturb, Filling) == 0)
        {
            throw new StartRefusedException("mallopt(M_PERTURB) failed: this C library does not overwrite freed memory");
        }
    }

    [LibraryImport("libc")]
    private static partial int mallopt(int parameter, int value);
}
