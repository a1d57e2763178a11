using System.ComponentModel;

namespace Strongroom.Files;

/// <summary>Finds the programs and libraries that a process still runs, although an update has replaced or deleted their files.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ReplacedCode
{
    private const string Deleted = " (deleted)";

    // Memory that never had a file counts as deleted too.
    private static readonly string[] PseudoFilePrefixes = ["/memfd:", "/dev/", "/SYSV"];

    /// <summary>Returns the names of the files. Empty if the process has ended, is undumpable, or belongs to another user.</summary>
    /// <param name="pid">Null for this process, which can always read its own list.</param>
    public static string[] Of(int? pid)
    {
        try
        {
            return Parse(File.ReadLines(pid is null ? "/proc/self/maps" : $"/proc/{pid}/maps"));
        }
        catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    // Returns the deleted files that are mapped as executable (x) in proc_pid_maps(5).
    // Its fields are address, permissions, offset, device, inode and path.
    internal static string[] Parse(IEnumerable<string> mappings) =>
        [
            .. mappings
                .Where(line => line.EndsWith(Deleted, StringComparison.Ordinal))
                .Select(line => line[..^Deleted.Length].Split(' ', 6, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
                .Where(fields => fields is [_, [_, _, 'x', _], _, _, _, var path] && IsRealFile(path))
                .Select(fields => Path.GetFileName(fields[5]))
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];

    private static bool IsRealFile(string path) => !Array.Exists(PseudoFilePrefixes, prefix => path.StartsWith(prefix, StringComparison.Ordinal));
}
