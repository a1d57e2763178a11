using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Strongroom.Client;

/// <summary>The client's traces and metrics. Names and units follow OpenTelemetry's conventions.</summary>
internal static class Telemetry
{
    private const string Name = "Strongroom.Client";
    private static readonly ActivitySource Source = new(Name);
    private static readonly Meter Meter = new(Name);

    private static readonly Histogram<double> Duration = Meter.CreateHistogram<double>(
        "strongroom.client.operation.duration",
        "s",
        "The duration of calls of a key store and its keys, including retries.",
        advice: new() { HistogramBucketBoundaries = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.1, 0.25, 1, 5, 30] }
    );

    public static Counter<long> LostConnections { get; } =
        Meter.CreateCounter<long>("strongroom.client.connections.lost", "{connection}", "Connections that broke while calls were waiting.");

    /// <param name="label">The key's label. Metrics omit it, because it can have any number of values.</param>
    public static Task<T> MeasureAsync<T>(string operation, string? label, Func<Task<T>> call) =>
        Source.HasListeners() || Duration.Enabled ? RecordAsync(operation, label, call) : call();

    private static async Task<T> RecordAsync<T>(string operation, string? label, Func<Task<T>> call)
    {
        var startedAt = Stopwatch.GetTimestamp();
        var tags = new TagList { { "strongroom.operation", operation } };
        using var activity = Source.StartActivity(operation, ActivityKind.Client, default(ActivityContext), tags)?.SetTag("strongroom.key.label", label);
        try
        {
            return await call().InContext();
        }
        catch (Exception failed)
        {
            tags.Add("error.type", failed.GetType().FullName);
            activity?.SetTag("error.type", failed.GetType().FullName).SetStatus(ActivityStatusCode.Error, failed.Message);
            throw;
        }
        finally
        {
            var took = Stopwatch.GetElapsedTime(startedAt);

            // The listeners are the program's code, which must not delay the thread that reads the replies.
            await Task.Yield();
            Duration.Record(took.TotalSeconds, tags);
        }
    }
}
