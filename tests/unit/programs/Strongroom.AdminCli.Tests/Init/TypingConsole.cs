using Spectre.Console;
using Spectre.Console.Rendering;

namespace Strongroom.AdminCli.Tests.Init;

/// <summary>Replaces the process's terminal by one that types prepared keys. A question after the last key throws.</summary>
internal sealed class TypingConsole : IAnsiConsole, IAnsiConsoleInput, IDisposable
{
    private readonly IAnsiConsole _usual = AnsiConsole.Console;
    private readonly StringWriter _shown = new();
    private readonly IAnsiConsole _screen;
    private readonly Queue<char> _keys;

    public TypingConsole(string keys)
    {
        _keys = new(keys);
        _screen = AnsiConsole.Create(
            new AnsiConsoleSettings
            {
                Out = new AnsiConsoleOutput(_shown),
                Ansi = AnsiSupport.Yes,
                ColorSystem = ColorSystemSupport.NoColors,
                Enrichment = new() { UseDefaultEnrichers = false },
            }
        );
        _screen.Profile.Width = 1000;
        _screen.Profile.Height = 24;
        _screen.Profile.Capabilities.Interactive = true;
        AnsiConsole.Console = this;
    }

    public string Shown => _shown.ToString();

    public Profile Profile => _screen.Profile;

    public IAnsiConsoleCursor Cursor => _screen.Cursor;

    public IAnsiConsoleInput Input => this;

    public IExclusivityMode ExclusivityMode => _screen.ExclusivityMode;

    public RenderPipeline Pipeline => _screen.Pipeline;

    public void Clear(bool home) => _screen.Clear(home);

    public void Write(IRenderable renderable) => _screen.Write(renderable);

    public void WriteAnsi(Action<AnsiWriter> action) => _screen.WriteAnsi(action);

    public bool IsKeyAvailable() => true;

    public ConsoleKeyInfo? ReadKey(bool intercept)
    {
        var key = _keys.Dequeue();
        return new ConsoleKeyInfo(key, key == '\n' ? ConsoleKey.Enter : ConsoleKey.None, shift: false, alt: false, control: false);
    }

    public Task<ConsoleKeyInfo?> ReadKeyAsync(bool intercept, CancellationToken cancellationToken) => Task.FromResult(ReadKey(intercept));

    public void Dispose()
    {
        AnsiConsole.Console = _usual;
        _shown.Dispose();
    }
}
