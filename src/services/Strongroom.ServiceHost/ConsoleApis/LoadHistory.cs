using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Files;
using Strongroom.Metrics;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>The operations and latencies of the last hour, for the console's charts. They are only in memory. Prometheus is the place for more.</summary>
internal sealed class LoadHistory(ControlPlaneClient control, CallCounters calls, TimeProvider time)
{
    private const int Minutes = 60;

    // Oldest first. Only RunAsync writes this, and replaces the array as a whole.
    private volatile Sample[] _samples = [];

    public async Task RunAsync(CancellationToken stop)
    {
        await AddSampleAsync(stop);
        await Background.RepeatAfterPauseAsync(TimeSpan.FromMinutes(1), time, AddSampleAsync, stop);
    }

    /// <summary>Returns one item for each minute that has ended.</summary>
    public JsonArray ToJson()
    {
        var samples = _samples;
        return Members.Array(samples.Zip(samples.Skip(1), DescribeMinute));

        JsonObject DescribeMinute(Sample before, Sample after)
        {
            var callsPerBucket = after.Latencies.Zip(before.Latencies, (now, earlier) => now - earlier);
            return new JsonObject
            {
                ["Time"] = Members.Seconds(after.Time),
                ["Calls"] = after.Latencies.Sum() - before.Latencies.Sum(),
                ["Refusals"] = after.Refusals - before.Refusals,
                ["Milliseconds"] = 1000 * P95([.. callsPerBucket], Buckets.OfCalls.Seconds),
                ["Operations"] = after.Hsms.Sum(hsm => CountOperationsSince(before, hsm.Key, hsm.Value)),
            };
        }
    }

    /// <summary>Interpolates within a bucket, as Prometheus's histogram_quantile does.</summary>
    internal static double P95(double[] counts, IReadOnlyList<double> bounds)
    {
        var rank = 0.95 * counts.Sum();
        for (var i = 0; rank > 0 && i < bounds.Count; i++)
        {
            if (rank <= counts[i])
            {
                return double.Lerp(i == 0 ? 0 : bounds[i - 1], bounds[i], rank / counts[i]);
            }

            rank -= counts[i];
        }

        return rank > 0 ? bounds[^1] : 0; // The rank is above the highest bound, or there were no calls.
    }

    private async Task AddSampleAsync(CancellationToken stop)
    {
        HsmLoad[] hsms = [];
        try
        {
            hsms = await control.AskAsync(ControlRequests.ReadLoad, stop);
        }
        catch (Exception unreadable) when (unreadable is RefusalException or IOException or UnauthorizedAccessException)
        {
            // The overview shows the cause.
        }

        _samples = [.. _samples.TakeLast(Minutes), SampleOf(hsms)];
    }

    // An HSM's counter restarts with the HSM, so there may be no earlier sample to subtract.
    // The whole counter is then used if the HSM started in the last two minutes. Otherwise the result is 0.
    private static double CountOperationsSince(Sample before, string hsm, (ulong Count, ulong Uptime) now)
    {
        if (before.Hsms.TryGetValue(hsm, out var earlier) && earlier.Count <= now.Count)
        {
            return now.Count - earlier.Count;
        }

        return now.Uptime <= 2 * 60 ? now.Count : 0;
    }

    private Sample SampleOf(HsmLoad[] hsms)
    {
        var latencies = calls.ReadLatencies().ToArray();
        double CallsIn(int bucket) => latencies.Sum(histogram => (double)histogram.Counts[bucket]);
        var bucketCount = Buckets.OfCalls.Seconds.Count + 1; // The last bucket has no upper bound.
        return new Sample(
            time.GetUtcNow(),
            [.. Enumerable.Range(0, bucketCount).Select(CallsIn)],
            calls.Errors,
            hsms.ToDictionary(hsm => hsm.Hsm, hsm => (hsm.Operations, hsm.UptimeSeconds))
        );
    }

    private sealed record Sample(DateTimeOffset Time, double[] Latencies, long Refusals, Dictionary<string, (ulong Count, ulong Uptime)> Hsms);
}
