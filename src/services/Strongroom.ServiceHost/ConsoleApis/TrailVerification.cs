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

            var (kms, own) = (Check(kmsFolder, last?["KmsEnd"], isPruned: true), Check(consoleFolder, last?["ConsoleEnd"], isPruned: false));
            var result = new JsonObject
            {
                ["Time"] = Members.Seconds(now),
                ["Events"] = kms.Events + own.Events,
                ["Break"] = kms.Break ?? own.Break,
                ["LacksOldest"] = !kms.HasStart || !own.HasStart,
                ["KmsEnd"] = kms.End,
                ["ConsoleEnd"] = own.End,
            };
            PrivateFile.Write(file, result.ToJsonString());
            return result;
        }
    }

    // An end has the form "PART VALUE". The KMS deletes its oldest parts when its log is full, and with them perhaps the earlier end.
    private (long Events, string? Break, bool HasStart, string? End) Check(string folder, JsonNode? earlier, bool isPruned)
    {
        var (wanted, isFound) = ($"{earlier}".Split(' '), earlier is null);
        (string Part, string Value)? first = null, end = null;
        var (events, broken) = TrailFiles.Verify(folder, (part, value) => (first, end, isFound) = (first ?? (part, value), (part, value), isFound || value == wanted[^1]));
        var hasStart = first?.Value.Trim('0') is null or "";
        if (!isFound && !(isPruned && !hasStart && string.CompareOrdinal(NameOf(first!.Value.Part), wanted[0]) > 0))
        {
            broken ??= $"{folder} no longer has the calls that were verified before. Put its files back. To accept the loss, delete {file}";
        }

        return (events, broken, hasStart, broken is null && end is { } last ? $"{NameOf(last.Part)} {last.Value}" : earlier?.ToString());

        static string NameOf(string part) => Path.GetFileName(part).Split(".jsonl")[0];
    }
}
