using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Files;
using Strongroom.Kms.Trail;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>Verifies the logs of calls. A chain that has lost its end is still valid, so each run stores the ends, and the next run must find them.</summary>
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
                return new JsonObject { ["Break"] = $"{file} is damaged. To begin again, delete it" };
            }
        }
    }

    public JsonObject Run(string kmsFolder, string consoleFolder, DateTimeOffset now)
    {
        lock (_running)
        {
            var last = Last;
            if (last is not null && last["Time"] is null)
            {
                return last;
            }

            var (kms, own) = (Check(kmsFolder, last?["KmsChain"], isPruned: true), Check(consoleFolder, last?["ConsoleChain"], isPruned: false));
            var result = new JsonObject
            {
                ["Time"] = Members.Seconds(now),
                ["Events"] = kms.Events + own.Events,
                ["Break"] = kms.Break ?? own.Break,
                ["LacksOldest"] = !kms.HasStart || !own.HasStart,
                ["KmsChain"] = kms.Mark,
                ["ConsoleChain"] = own.Mark,
            };
            PrivateFile.Write(file, result.ToJsonString());
            return result;
        }
    }

    // The mark has the first and the last value of the chain. The KMS deletes its oldest parts when its log is full, so its first value can change.
    private (long Events, string? Break, bool HasStart, string? Mark) Check(string folder, JsonNode? mark, bool isPruned)
    {
        var (wanted, isFound) = ($"{mark}".Split(' '), false);
        string? first = null,
            end = null;
        try
        {
            var (events, broken) = TrailFiles.Verify(folder, value => (first, end, isFound) = (first ?? value, value, isFound || value == wanted[^1]));
            if (mark is not null && (!isFound || (!isPruned && first != wanted[0])))
            {
                broken ??= $"{folder} no longer has the calls that were verified before. Put its files back. To accept the loss, delete {file}";
            }

            return (events, broken, first?.Trim('0') is null or "", broken is null && end is not null ? $"{first} {end}" : mark?.ToString());
        }
        catch (Exception unreadable) when (unreadable is InvalidDataException or FormatException or IOException or UnauthorizedAccessException)
        {
            return (0, $"A file in {folder} can't be read: {unreadable.Message.TrimEnd('.')}", true, mark?.ToString());
        }
    }
}
