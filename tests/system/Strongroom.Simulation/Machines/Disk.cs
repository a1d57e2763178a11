using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Simulation.Machines;

/// <summary>
/// The simulated disk, as this process changes it. Threads can't be killed, so a crash is simulated afterwards: the disk remembers its state at one write,
/// and returns to that state when everything has stopped.
/// </summary>
internal static class Disk
{
    private const int Data = 1,
        Sync = 2; // enum change of simulated.c

    // By inode: how to undo the writes since the file's last fsync, or since the crash. Guarded by itself.
    private static readonly Dictionary<long, (SafeFileHandle File, Stack<(long Size, long Offset, byte[] Bytes)> Before)> Undo = [];

    private static Action? _atFault;
    private static bool _hasCrashed;

    public static string Root { get; private set; } = "";

    // Hard links to the files that existed at the crash.
    private static string Image => Root + ".crashed";

    public static unsafe void Watch(string root)
    {
        Root = Directory.CreateDirectory(root).FullName;
        *(delegate* unmanaged<int, int, long, long, long, void>*)MachineState.Export("machine_observer") = &Observe;
    }

    /// <summary>Begins a fault of <see cref="MachineState"/> just before a later write, and calls <paramref name="atFault"/> then.</summary>
    public static void FailAt(int write, long fault, Action? atFault = null)
    {
        lock (Undo)
        {
            (MachineState.Shared.WritesLeft, MachineState.Shared.Fault, _atFault) = (write, fault, atFault);
        }
    }

    /// <summary>Calls the action of <see cref="FailAt"/> now, if there were too few writes. Then ends the fault.</summary>
    public static void EndFault()
    {
        (MachineState.Shared.Fault, MachineState.Shared.WritesLeft) = (MachineState.NoFault, 0);
        File.WriteAllBytes(Path.Combine(Root, "last-write"), [0]);
    }

    /// <summary>Call this from the action of <see cref="FailAt"/>.</summary>
    public static void Crash(bool losesUnsynced)
    {
        if (!losesUnsynced)
        {
            SyncAll();
        }

        Folders.Link(Root, Image);
        _hasCrashed = true;
    }

    /// <summary>Puts back what the crash has left. Nothing may run.</summary>
    public static void ReturnToCrash()
    {
        // Outside of the simulated disk, the following writes are not observed.
        var abandoned = Root + ".abandoned";
        Directory.Move(Root, abandoned);
        foreach (var (file, before) in Undo.Values.ToArray())
        {
            foreach (var (size, offset, bytes) in before.ToArray())
            {
                RandomAccess.Write(file, bytes, offset);
                RandomAccess.SetLength(file, size);
            }
        }

        Folders.Delete(abandoned);
        Directory.Move(Image, Root);
        Reset();
    }

    /// <summary>Forgets any crash and fault, and makes all writes durable.</summary>
    public static void Reset()
    {
        FailAt(0, MachineState.NoFault);
        Folders.Delete(Image);
        _hasCrashed = false;
        SyncAll();
    }

    /// <summary>Makes all writes durable, as the kernel does within a minute.</summary>
    public static void SyncAll()
    {
        lock (Undo)
        {
            foreach (var (file, _) in Undo.Values)
            {
                file.Dispose();
            }

            Undo.Clear();
        }
    }

    [UnmanagedCallersOnly]
    private static void Observe(int change, int descriptor, long inode, long offset, long length)
    {
        lock (Undo)
        {
            if (MachineState.Shared.WritesLeft <= 0)
            {
                Interlocked.Exchange(ref _atFault, null)?.Invoke();
            }

            if (change == Sync && !_hasCrashed && Undo.Remove(inode, out var synced))
            {
                synced.File.Dispose();
            }
            else if (change == Data)
            {
                if (!Undo.TryGetValue(inode, out var undo))
                {
                    Undo[inode] = undo = (Folders.OpenWithoutLock($"/proc/self/fd/{descriptor}"), []);
                }

                var size = RandomAccess.GetLength(undo.File);
                var bytes = new byte[Math.Clamp(size - offset, 0, length)];
                RandomAccess.Read(undo.File, bytes, offset);
                undo.Before.Push((size, offset, bytes));
            }
        }
    }
}
