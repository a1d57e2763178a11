using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>Collects the log of one program of a <see cref="TestSite"/>, which a failed test shows.</summary>
internal sealed class SiteLog(string source, ConcurrentQueue<string> lines) : ILoggerFactory, ILogger
{
    public void Add(string text) => lines.Enqueue($"{DateTime.UtcNow:mm:ss.fff} {source}: {text}");

    public ILogger CreateLogger(string categoryName) => categoryName.StartsWith("Microsoft", StringComparison.Ordinal) ? NullLogger.Instance : this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var text = formatter(state, exception);

        // Each look at the status logs this.
        if (!text.Contains("GetCertificates done", StringComparison.Ordinal))
        {
            Add($"{text} {exception}");
        }
    }

    public void Dispose() { }
}
