using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.Aws;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Files;
using Strongroom.Trail;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>Verifies the logs of calls for the console, which shows the last result.</summary>
internal sealed class TrailVerification(string file)
{
    private readonly Lock _running = new();

    /// <summary>The saved result of the last verification, or null if none has run.</summary>
    public JsonObject? Last
    {
        get
        {
            try
            {
                return File.Exists(file) ? SavedJson.ReadNode(file) as JsonObject ?? throw new JsonException() : null;
            }
            catch (JsonException)
            {
                return new JsonObject { ["Break"] = $"{file} is damaged. Verify again" };
            }
        }
    }

    public JsonObject Run(DeploymentLogs logs, DateTimeOffset now)
    {
        lock (_running)
        {
            TrailVerdict[] verdicts = [.. logs.Logs.Select(log => logs.Verify(log, DateTimeOffset.MinValue, now))];
            var gaps = logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue);
            var outages = gaps.Where(gap => gap.Cause == GapCause.Unreachable).Select(gap => gap.Text.TrimEnd('.'));
            var faults = verdicts.Select(verdict => verdict.Break).Concat(outages);
            var result = new JsonObject
            {
                ["Time"] = Members.Seconds(now),
                ["Events"] = verdicts.Sum(verdict => verdict.Calls),
                ["Break"] = faults.FirstOrDefault(fault => fault is not null),
                ["LacksOldest"] = gaps.Length > 0,
            };
            PrivateFile.Write(file, result.ToJsonString());
            return result;
        }
    }
}
