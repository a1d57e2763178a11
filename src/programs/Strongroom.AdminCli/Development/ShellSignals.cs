using System.Runtime.InteropServices;

namespace Strongroom.AdminCli.Development;

/// <summary>Treats signals as shells expect of a program that runs another one.</summary>
internal static partial class ShellSignals
{
    private const int Interrupt = 2;
    private const int BrokenPipe = 13;

    /// <summary>.NET ignores SIGPIPE, and children inherit that. A handler without effect does the same here, and is not inherited.</summary>
    public static void RestoreBrokenPipeForChildren() => _ = Signal(BrokenPipe, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid"));

    /// <summary>A shell leaves its loop after Ctrl-C only if the signal has ended the program. The exit code 130 is not enough.</summary>
    public static void EndByInterrupt()
    {
        _ = Signal(Interrupt, 0);
        _ = Raise(Interrupt);
    }

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint Signal(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "raise")]
    private static partial int Raise(int signal);
}
