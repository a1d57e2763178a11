using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Processes.Logs;

namespace Strongroom.ServiceHost.Development;

/// <summary>Appends the servers' few messages to a file, because the terminal belongs to the user's tests.</summary>
internal sealed class FileLog(string path, string category = "") : ILoggerFactory, ILogger
{
    private static readonly Lock Writing = new();

    public ILogger CreateLogger(string categoryName) => new FileLog(path, categoryName);

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) =>
        logLevel >= (category.StartsWith("Microsoft", StringComparison.Ordinal) ? LogLevel.Warning : LogLevel.Information);

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel))
        {
            return;
        }

        try
        {
            lock (Writing)
            {
                var line = $"{DateTime.UtcNow:O} {category}: {formatter(state, exception)} {exception}".TrimEnd();
                PrintedLogs.OfProcess?.Print("servers", line);
                File.AppendAllText(path, line + "\n");
            }
        }
        catch (IOException)
        {
            // A full disk or a removed folder must not stop the code that reports it.
        }
    }

    public void Dispose() { }
}
