using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Deployment.Servers.Trail;
using Strongroom.Files;
using Strongroom.Trail;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>Verifies the logs of calls for the console, which shows the last result.</summary>
/// <param name="file">Stores the last result.</param>
internal sealed class TrailVerification(string file)
{
    private readonly Lock _running = new();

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
            TrailVerdict[] verdicts = [.. logs.Folders.Select(folder => logs.Verify(folder, DateTimeOffset.MinValue, now))];
            var faults = verdicts.Select(verdict => verdict.Break).Concat(logs.Gaps.Where(gap => !gap.IsOfLostMachine).Select(gap => gap.Text.TrimEnd('.')));
            var result = new JsonObject
            {
                ["Time"] = Members.Seconds(now),
                ["Events"] = verdicts.Sum(verdict => verdict.Calls),
                ["Break"] = faults.FirstOrDefault(fault => fault is not null),
                ["LacksOldest"] = logs.Gaps.Count > 0 || verdicts.Any(verdict => !verdict.HasStart || verdict.UsesDeletedUntil is not null),
            };
            PrivateFile.Write(file, result.ToJsonString());
            return result;
        }
    }
}
