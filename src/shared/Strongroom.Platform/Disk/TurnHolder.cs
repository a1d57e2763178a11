using System.Buffers.Binary;
using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Files;

/// <summary>
/// The process that has the write lock of a cluster's SQLite store. It writes this into the store's lock file. All HSMs of the host wait
/// for it, so the supervisor ends a process that has the lock but is stopped. Nothing else takes the lock away from a process.
/// The data is three numbers of 8 bytes, little-endian, after the note about the state of the files: process id, start time (field 22 of
/// proc(5)'s stat), and how often this process has taken the lock. Zeros mean that no process has the lock.
/// </summary>
/// <param name="Pid">Process id; 0 if no process has the lock.</param>
/// <param name="Started">Distinguishes the process from a later one with the same id.</param>
public readonly record struct TurnHolder(long Pid, long Started, long Turn)
{
    /// <summary>Offset in the lock file.</summary>
    public const int Offset = 64;

    /// <summary>Length in bytes.</summary>
    public const int Length = 24;

    /// <summary>Writes that this process has the lock.</summary>
    public static void Write(SafeFileHandle lockFile, TurnHolder holder)
    {
        Span<byte> bytes = stackalloc byte[Length];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, holder.Pid);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[8..], holder.Started);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[16..], holder.Turn);
        RandomAccess.Write(lockFile, bytes, Offset);
    }

    /// <summary>Returns which process has the lock; default if there is none, or if the file does not exist.</summary>
    public static TurnHolder Read(string lockFile)
    {
        try
        {
            using var file = File.OpenHandle(lockFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            Span<byte> bytes = stackalloc byte[Length];
            return RandomAccess.Read(file, bytes, Offset) == Length
                ? new(
                    BinaryPrimitives.ReadInt64LittleEndian(bytes),
                    BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]),
                    BinaryPrimitives.ReadInt64LittleEndian(bytes[16..])
                )
                : default;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    /// <summary>Whether SIGSTOP or a debugger has stopped the process. Waiting for a disk does not count.</summary>
    public bool StandsStill => ReadProcessStat(Pid) is { State: 'T' or 't' } process && process.Started == Started;

    /// <summary>Returns when a process was started (field 22 of its stat); 0 if it has ended.</summary>
    public static long StartOf(int pid) => ReadProcessStat(pid)?.Started ?? 0;

    private static (char State, long Started)? ReadProcessStat(long pid)
    {
        try
        {
            // The second field is the program's name in parentheses, which can contain any characters.
            var text = File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/stat"));
            var afterName = text[(text.LastIndexOf(')') + 2)..].Split(' '); // begins with field 3 of proc_pid_stat(5)
            return (State: afterName[0][0], Started: long.Parse(afterName[22 - 3], CultureInfo.InvariantCulture));
        }
        catch (IOException)
        {
            return null;
        }
    }
}
