using System.Runtime.InteropServices;

namespace Strongroom.AdminCli.Development;

/// <summary>Treats signals as shells expect of a program that runs another one.</summary>
internal static partial class ShellSignals
{
    private const int Interrupt = 2;
    private const int BrokenPipe = 13;

    /// <summary>Gives child processes the default action for SIGPIPE, which .NET ignores.</summary>
    /// <remarks>Children inherit an ignored signal, but not a handler. getpid is a handler without effect.</remarks>
    public static void RestoreBrokenPipeForChildren() => _ = Signal(BrokenPipe, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid"));

    /// <summary>Ends this process by SIGINT. The exit code 130 would not make a shell leave its loop.</summary>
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
