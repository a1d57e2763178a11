using System.Runtime.InteropServices;
using Spectre.Console;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Shows on a terminal that a step is running, until it is disposed.</summary>
internal sealed class Spinner : IDisposable
{
    // The spinner hides the cursor. Without this handler, Ctrl-C would end the process before the cursor is visible again.
    private readonly PosixSignalRegistration _interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => Console.Out.Write("\e[?25h"));
    private readonly TaskCompletionSource _end = new();
    private readonly Task _shown;
    private StatusContext? _status;

    public Spinner(string text) =>
        _shown = AnsiConsole
            .Status()
            .StartAsync(ToMarkup(text), status =>
            {
                _status = status;
                return _end.Task;
            });

    public void Show(string text) => _status?.Status(ToMarkup(text));

    public void Dispose()
    {
        _end.TrySetResult();

        // An error of the terminal must not hide the step's result.
        _shown.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        _interrupt.Dispose();
    }

    private static string ToMarkup(string text) => Markup.Escape(TerminalText.Line(text));
}
