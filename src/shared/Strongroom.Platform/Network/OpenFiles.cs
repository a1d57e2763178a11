using System.Runtime.InteropServices;

namespace Strongroom.Files;

/// <summary>The limit of this process on open files.</summary>
public static partial class OpenFiles
{
    private const int NumberOfFiles = 7; // RLIMIT_NOFILE, getrlimit(2).

    /// <summary>The first use raises the soft limit to the hard one. A shell's soft limit is usually 1,024.</summary>
    public static int Max { get; } = RaiseSoftLimit();

    private static int RaiseSoftLimit()
    {
        if (!OperatingSystem.IsLinux() || getrlimit(NumberOfFiles, out var limit) != 0)
        {
            return int.MaxValue;
        }

        var isRaised = setrlimit(NumberOfFiles, limit with { Soft = limit.Hard }) == 0;
        return (int)Math.Min(int.MaxValue, isRaised ? limit.Hard : limit.Soft);
    }

    [LibraryImport("libc")]
    private static partial int getrlimit(int resource, out Limit limit);

    [LibraryImport("libc")]
    private static partial int setrlimit(int resource, in Limit limit);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Limit(ulong Soft, ulong Hard);
}
