using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Simulation;

/// <summary>Receives the logs of the programs and the output of the commands. A failure shows the last lines.</summary>
internal sealed class Transcript(string source) : TextWriter, ILoggerFactory, ILogger, IProgress<ProgressReport>
{
    private const int KeptLines = 25;

    private static readonly ConcurrentQueue<string> Lines = [];

    public static bool IsVerbose { get; set; }

    public static Transcript Commands { get; } = new("command");

    public static string LastLines => string.Join('\n', Lines);

    public override Encoding Encoding => Encoding.UTF8;

    public static void Add(string text)
    {
        // Each look at the status logs this.
        if (text.Contains("GetCertificates done", StringComparison.Ordinal))
        {
            return;
        }

        var line = $"    {DateTimeOffset.UtcNow:yyyy-MM-dd HH:mm:ss} {text}";
        Lines.Enqueue(line);
        _ = Lines.Count > KeptLines && Lines.TryDequeue(out _);
        if (IsVerbose)
        {
            Console.WriteLine(line);
        }
    }

    public override void WriteLine(string? value) => Add($"{source}: {value}");

    public void Report(ProgressReport value) => WriteLine(value.Text);

    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Microsoft", StringComparison.Ordinal) ? Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance : this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        WriteLine($"{formatter(state, exception)} {exception}");
}
