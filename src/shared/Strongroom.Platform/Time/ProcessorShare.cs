using System.Globalization;

namespace Strongroom.Files;

/// <summary>The part of a processor that a thread gets now. It is below 1 if more threads want to run than the machine has processors.</summary>
internal static class ProcessorShare
{
    private const string RunnableThreadsLabel = "procs_running ";

    /// <summary>Returns the share of a processor that a thread gets, from 0 to 1. Without /proc/stat, 1.</summary>
    public static double Read()
    {
        try
        {
            return OperatingSystem.IsLinux() ? Parse(File.ReadLines("/proc/stat")) : 1;
        }
        catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
        {
            return 1;
        }
    }

    // Returns processors per runnable thread, at most 1. Even in a container, proc_stat(5) counts the whole machine.
    internal static double Parse(IEnumerable<string> lines)
    {
        var processors = 0;
        foreach (var line in lines)
        {
            if (line is ['c', 'p', 'u', >= '0' and <= '9', ..])
            {
                processors++;
            }
            else if (
                line.StartsWith(RunnableThreadsLabel, StringComparison.Ordinal)
                && int.TryParse(line.AsSpan(RunnableThreadsLabel.Length), CultureInfo.InvariantCulture, out var threads)
            )
            {
                // One of the threads is this reader.
                var others = threads - 1;
                return processors > 0 && others > processors ? (double)processors / others : 1;
            }
        }

        return 1;
    }
}
