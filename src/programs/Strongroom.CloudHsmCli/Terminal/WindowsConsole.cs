using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;

namespace Strongroom.CloudHsmCli.Terminal;

/// <summary>Enables Unicode and the line editor's escape sequences. By default, .NET would replace letters outside the code page with "?".</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsConsole
{
    private const int StandardOutput = -11;
    private const int EscapeSequences = 4; // ENABLE_VIRTUAL_TERMINAL_PROCESSING

    public static void Prepare()
    {
        // UTF-16 is the only encoding that leaves the code page of the user's console unchanged. Files and pipes get UTF-8.
        Console.OutputEncoding = Encoding.Unicode;
        Console.InputEncoding = Encoding.Unicode;
        if (Console.IsErrorRedirected)
        {
            Console.SetError(new StreamWriter(Console.OpenStandardError()) { AutoFlush = true });
        }

        if (Console.IsOutputRedirected)
        {
            Console.SetOut(new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true });
        }
        else if (GetConsoleMode(GetStdHandle(StandardOutput), out var mode) != 0)
        {
            _ = SetConsoleMode(GetStdHandle(StandardOutput), mode | EscapeSequences);
        }
    }

    [LibraryImport("kernel32.dll")]
    private static partial nint GetStdHandle(int number);

    [LibraryImport("kernel32.dll")]
    private static partial int GetConsoleMode(nint console, out int mode);

    [LibraryImport("kernel32.dll")]
    private static partial int SetConsoleMode(nint console, int mode);
}
