using System.Runtime.InteropServices;

namespace Strongroom.AdminCli.Development;

/// <summary>Treats signals as shells expect of a program that runs another one.</summary>
internal static partial class ShellSignals
{
    private const int Interrupt = 2;
    private const int BrokenPipe = 13;

    /// <summary>Gives child processes the default action for SIGPIPE, which .NET ignores.</summary>
    /// <remarks>
    /// A child inherits "ignore", but gets the default action if its parent has a handler.
    /// So this installs a handler that does nothing: the C function getpid.
    /// </remarks>
    public static void RestoreBrokenPipeForChildren() => _ = Signal(BrokenPipe, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid"));

    /// <summary>Ends this process by SIGINT. A shell loop stops only then, not after the exit code 130.</summary>
    public static void EndByInterrupt()
    {
        _ = Signal(Interrupt, handler: 0); // SIG_DFL
        _ = Raise(Interrupt);
    }

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint Signal(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "raise")]
    private static partial int Raise(int signal);
}
