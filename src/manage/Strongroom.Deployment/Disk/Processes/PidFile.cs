using System.Globalization;

namespace Strongroom.Deployment.Disk.Processes;

/// <summary>
/// supervisor.lock and supervisor.pid. The lock shows that a supervisor runs, and the pid file contains its process id. Without the lock, the pid file is
/// outdated and has no meaning. There are two files, because .NET's own advisory lock would prevent readers from reading the content.
/// </summary>
internal sealed class PidFile(FileStream held, Layout layout) : IDisposable
{
    private static readonly TimeSpan MaxProbeTime = TimeSpan.FromSeconds(1);

    // A killed process keeps its files open until the kernel has released its memory.
    private static readonly TimeSpan MaxExitTime = TimeSpan.FromSeconds(10);

    /// <summary>Takes the lock and writes the id of this process. Null if another supervisor has the lock.</summary>
    /// <param name="isServed">Whether another supervisor listens on its socket. If not, it may be ending, so this method waits longer.</param>
    public static PidFile? TryTake(Layout layout, TimeProvider time, Func<bool>? isServed = null)
    {
        // A process that reads the supervisor's id also holds the lock briefly, so retry for at least MaxProbeTime.
        var minimumWait = new PollTimer(MaxProbeTime, time);
        var poll = new PollTimer(MaxExitTime, time) { Interval = TimeSpan.FromMilliseconds(20) };
        FileStream? held;
        while ((held = TryLock(layout, FileShare.None)) is null)
        {
            if (poll.IsOver || (minimumWait.IsOver && isServed?.Invoke() == true))
            {
                return null;
            }

            poll.Block();
        }

        PrivateFile.Write(layout.PidFile, $"{Environment.ProcessId}\n", PrivateFile.Everyone);
        return new PidFile(held, layout);
    }

    /// <summary>Returns the id of the process that supervises DIR now. Null if there is none.</summary>
    /// <remarks>Use the id only in messages: while a new supervisor starts, it may be the earlier one's.</remarks>
    public static int? FindSupervisorPid(Layout layout)
    {
        if (!File.Exists(LockFile(layout)))
        {
            return null;
        }

        // If the lock can be taken, no supervisor runs. It is taken shared, so that two processes that ask at the same
        // time don't mistake each other for a supervisor.
        using (var sharedLock = TryLock(layout, FileShare.Read))
        {
            if (sharedLock is not null)
            {
                return null;
            }
        }

        try
        {
            return int.TryParse(File.ReadAllText(layout.PidFile).Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var pid) ? pid : null;
        }
        catch (FileNotFoundException)
        {
            return null; // the supervisor is starting or ending at this moment
        }
    }

    /// <summary>Whether DIR still contains the lock that this process holds. False if the lock file was removed, even if it was created again.</summary>
    public bool IsInPlace() => FindSupervisorPid(layout) == Environment.ProcessId;

    public void Dispose()
    {
        if (IsInPlace())
        {
            File.Delete(layout.PidFile);
        }

        held.Dispose();
    }

    private static string LockFile(Layout layout) => Path.ChangeExtension(layout.PidFile, ".lock");

    // In .NET, FileShare.None takes an exclusive lock, and FileShare.Read takes a shared one.
    private static FileStream? TryLock(Layout layout, FileShare share)
    {
        try
        {
            return new FileStream(LockFile(layout), FileMode.OpenOrCreate, share == FileShare.None ? FileAccess.ReadWrite : FileAccess.Read, share);
        }
        catch (IOException) when (File.Exists(LockFile(layout)))
        {
            return null;
        }
    }
}
