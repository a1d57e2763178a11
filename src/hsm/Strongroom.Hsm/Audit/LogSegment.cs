using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Hsm.Audit;

// The file of a segment, with its reserved space.
internal sealed partial record LogSegment(uint Number, string Path, SafeFileHandle File, long Room)
{
    private const int SeekEnd = 2;

    private readonly string? _openedPath = CurrentPathOf(File);

    /// <summary>The bytes that a full log reserves for running operations, management and refusal counts.</summary>
    public static long ReserveBytesOf(long segmentBytes) => Math.Min(1 << 20, segmentBytes / 8);

    /// <summary>Returns a message if the file was removed, renamed or truncated. Null if it is intact.</summary>
    public string? FindDamage(long written)
    {
        if (CurrentPathOf(File) != _openedPath)
        {
            return $"{Path} was removed or replaced while this HSM wrote to it";
        }

        return IsTruncated(written) ? $"{Path} was truncated while this HSM wrote to it" : null;
    }

    // Gets the file's size with lseek. With fstat, Linux 6.13 and later would update the timestamp at the next write.
    public bool IsTruncated(long written) => lseek(File, 0, SeekEnd) < written;

    // The open file's present path; for a removed file it ends in "(deleted)" (proc(5)).
    private static string? CurrentPathOf(SafeFileHandle file) => new FileInfo($"/proc/self/fd/{file.DangerousGetHandle()}").LinkTarget;

    [LibraryImport("libc")]
    private static partial long lseek(SafeFileHandle file, long offset, int origin);
}
