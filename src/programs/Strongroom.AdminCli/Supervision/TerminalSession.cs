using System.Runtime.InteropServices;

namespace Strongroom.AdminCli.Supervision;

/// <summary>The session that a process shares with the terminal it was started from.</summary>
internal static partial class TerminalSession
{
    /// <summary>Starts a new session, so that Ctrl-C in the shell doesn't reach this process.</summary>
    public static void Leave() => _ = NativeSetSession();

    [LibraryImport("libc", EntryPoint = "setsid", SetLastError = true)]
    private static partial int NativeSetSession();
}
