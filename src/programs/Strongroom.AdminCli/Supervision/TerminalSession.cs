using System.Runtime.InteropServices;

namespace Strongroom.AdminCli.Supervision;

/// <summary>The session that a process shares with the terminal it was started from.</summary>
internal static partial class TerminalSession
{
    /// <summary>Whether Ctrl-C in a terminal reaches this process and its children: the fields pgrp and tpgid of proc(5) are equal.</summary>
    public static bool IsInForeground
    {
        get
        {
            var fields = File.ReadAllText("/proc/self/stat").Split(") ")[^1].Split(' ');
            return fields[2] == fields[5];
        }
    }

    /// <summary>Starts a new session, so that Ctrl-C in the shell doesn't reach this process.</summary>
    public static void Leave() => _ = NativeSetSession();

    /// <summary>Makes a signal cancel <paramref name="stop"/> instead of ending the process.</summary>
    public static PosixSignalRegistration CancelOn(PosixSignal signal, CancellationTokenSource stop) => PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            stop.Cancel();
        });

    [LibraryImport("libc", EntryPoint = "setsid", SetLastError = true)]
    private static partial int NativeSetSession();
}
