using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Keeps the lines that a .NET client logs.</summary>
internal sealed class ClientLog : ILogger
{
    public ConcurrentQueue<string> Lines { get; } = new();

    public string[] Beginning(string beginning) => [.. Lines.Where(line => line.StartsWith(beginning, StringComparison.Ordinal))];

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Lines.Enqueue(formatter(state, exception));
}
