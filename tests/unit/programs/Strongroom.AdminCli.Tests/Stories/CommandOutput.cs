using System.Collections.Concurrent;
using System.Text;

namespace Strongroom.AdminCli.Tests.Stories;

/// <summary>Collects what one command prints. A story can read it while the command runs.</summary>
internal sealed class CommandOutput
{
    private static readonly AsyncLocal<CommandOutput?> Current = new();
    private readonly ConcurrentQueue<string?> _results = [],
        _errors = [];

    /// <summary>Replaces standard output. Each command of this process writes to its own collection.</summary>
    public static TextWriter Out { get; } = new Writer(output => output._results);

    public static TextWriter Error { get; } = new Writer(output => output._errors);

    /// <summary>Null while the command runs.</summary>
    public int? ExitCode { get; private set; }

    /// <summary>Standard output. JSON escapes a plus, which random secrets contain.</summary>
    public string Results => string.Concat(_results).Replace(@"\u002B", "+", StringComparison.Ordinal);

    public string Errors => string.Concat(_errors);

    public Task CollectAsync(Func<Task<int>> command) =>
        Task.Run(async () =>
        {
            Current.Value = this;
            ExitCode = await command();
        });

    public override string ToString() => Errors is "" ? Results : $"{Results}(standard error:)\n{Errors}";

    private sealed class Writer(Func<CommandOutput, ConcurrentQueue<string?>> choose) : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => Write($"{value}");

        public override void Write(string? value)
        {
            if (Current.Value is { } output)
            {
                choose(output).Enqueue(value);
            }
        }
    }
}
