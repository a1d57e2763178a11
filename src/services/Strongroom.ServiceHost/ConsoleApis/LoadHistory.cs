using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Status;
using Strongroom.Files;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>The operations and latencies of the last hour, for the console's charts. They are only in memory. Prometheus is the place for more.</summary>
internal sealed class LoadHistory(Layout layout, CallCounters calls, TimeProvider time)
{
    private const int Minutes = 60;

    // Oldest first. Only RunAsync writes this, and replaces the array as a whole.
    private volatile Sample[] _samples = [new(0, 0, null)];

    public Task RunAsync(CancellationToken stop) => Background.RepeatAfterPauseAsync(TimeSpan.FromMinutes(1), time, AddSampleAsync, stop);

    /// <summary>Returns one item for each minute. The last one is the minute that has begun.</summary>
    public JsonArray Write(HsmStatus[] hsms)
    {
        Sample[] samples = [.. _samples, Take(hsms)];
        return Members.Array(samples.Zip(samples.Skip(1), (before, after) => new JsonObject
                {
                    ["Calls"] = after.Calls - before.Calls,
                    ["Milliseconds"] = after.Calls == before.Calls ? 0 : 1000 * (after.Seconds - before.Seconds) / (after.Calls - before.Calls),
                    ["Operations"] = after.Hsms!.Sum(hsm => Added(before, hsm.Key, hsm.Value)),
                }));
    }

    private async Task AddSampleAsync(CancellationToken stop)
    {
        HsmStatus[] hsms = [];
        try
        {
            hsms = (await new StatusReader(layout, time).ReadHsmsAsync(stop)).Hsms;
        }
        catch (Exception unreadable) when (unreadable is DeploymentException or IOException or UnauthorizedAccessException)
        {
            // The overview shows the cause.
        }

        _samples = [.. _samples.TakeLast(Minutes - 1), Take(hsms)];
    }

    // An HSM counts from its start. If it is not known what it had counted before this minute, its count is used only if it started in this minute.
    private static double Added(Sample before, string hsm, (ulong Count, ulong Uptime) now) =>
        before.Hsms?.TryGetValue(hsm, out var earlier) == true && earlier.Count <= now.Count ? now.Count - earlier.Count
        : now.Uptime <= 2 * 60 ? now.Count
        : 0;

    private Sample Take(HsmStatus[] hsms)
    {
        var latencies = calls.ReadLatencies().ToArray();
        return new Sample(
            latencies.Sum(one => one.Counts.Sum(count => (long)count)),
            latencies.Sum(one => one.Sum),
            hsms.Where(hsm => hsm.Counters.Count > 0).ToDictionary(hsm => hsm.Hsm, hsm => (HsmMetrics.Operations(hsm.Counters) ?? 0, hsm.UptimeSeconds))
        );
    }

    private sealed record Sample(long Calls, double Seconds, Dictionary<string, (ulong Count, ulong Uptime)>? Hsms);
}
