using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Deployment;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Evidence.Sections;
using Strongroom.Trail;

namespace Strongroom.Evidence.Gathering;

/// <summary>The calls of a period, from the trails of all machines.</summary>
/// <param name="Server">The KMS server of the machine that has read them.</param>
/// <param name="Verdicts">One statement for each of the <paramref name="Logs"/>.</param>
/// <param name="Changes">The calls and commands that have changed something, or have tried to. Oldest first.</param>
/// <param name="Breaks">A gap for each trail that is not intact.</param>
internal sealed record CollectedTrail(
    string Server,
    bool IsShared,
    CollectedTrail.Log[] Logs,
    MachineStatement[] Verdicts,
    JsonObject[] Changes,
    MachineStatement[] KmipExports,
    string[] Breaks
)
{
    public LogGap[] Uncovered { get; init; } = [];

    /// <param name="logs">This machine's log is first.</param>
    /// <exception cref="RefusalException">The changes have more than <paramref name="maxChanges"/> characters.</exception>
    public static CollectedTrail Read(
        KmsRecord kms,
        (TrailSource Source, TrailVerdict Verdict)[] logs,
        Period period,
        Func<TrailSearch, TrailSearch>? noteCounted = null,
        long maxChanges = long.MaxValue
    )
    {
        ulong[] changeOrExport = [TrailTerms.Change, TrailTerms.Of(Sections.KmipExports.EventName)];
        var since = period.Since ?? DateTimeOffset.MinValue;
        var search = new TrailSearch(_ => true) { Terms = [changeOrExport], Since = since };
        var intactSources = logs.Where(log => log.Verdict.Break is null).Select(log => log.Source);
        var lines = intactSources.SelectMany(source => (noteCounted?.Invoke(search) ?? search).Read(source));
        var changes = new List<JsonObject>();
        var exports = new KmipExports();
        var changesLength = 0L;
        HashSet<UInt128> lineHashes = [];
        foreach (var line in lines)
        {
            if (ParseCall(line) is not { } call || TimeOf(call) is not { } time || !period.Contains(time))
            {
                continue;
            }

            if (!lineHashes.Add(HashOf(line)))
            {
                continue; // A duplicate: if a log has forked, its branches begin with the same lines.
            }

            if ((string?)call["eventName"] == Sections.KmipExports.EventName)
            {
                exports.Add(call, time);
            }
            else if (call["readOnly"]?.GetValueKind() == JsonValueKind.False)
            {
                changes.Add(call);
                changesLength += line.Length;
            }

            if (changesLength > maxChanges)
            {
                throw new RefusalException($"The period's changes have more than {maxChanges >> 20} MiB. Divide the period.");
            }
        }

        var timeRanges = Array.ConvertAll(logs, log => ReadTimeRange(log.Source, log.Verdict));
        var verdicts = logs.Select((log, index) => Describe(log.Verdict, timeRanges[index], ownServer: index == 0 ? kms.Server : null));
        var breaks = logs.Where(log => log.Verdict.Break is not null)
            .Select(log => $"The trail is not intact: {log.Verdict.Break}. Its calls are left out. Choose a later --since.");
        return new(
            kms.Server,
            kms.IsShared,
            timeRanges,
            MachineStatement.FromStatements(verdicts),
            [.. changes.OrderBy(TimeOf)],
            MachineStatement.FromStatements(exports.Statements()),
            [.. breaks]
        );
    }

    public static DateTimeOffset? TimeOf(JsonObject? call) => call?["eventTime"] is JsonValue value && value.TryGetValue(out DateTimeOffset time) ? time : null;

    private static UInt128 HashOf(string line) => BitConverter.ToUInt128(SHA256.HashData(MemoryMarshal.AsBytes(line.AsSpan())));

    private static Log ReadTimeRange(TrailSource log, TrailVerdict verdict)
    {
        if (verdict.Break is not null)
        {
            return new([.. verdict.Servers], Oldest: null, Newest: null);
        }

        var newest = TrailSearch.All.ReadNewest(log, 1, CancellationToken.None).FirstOrDefault();
        var oldest = TrailSearch.ReadOldest(log);
        return new([.. verdict.Servers], TimeOf(ParseCall(oldest ?? "")), TimeOf(ParseCall(newest ?? "")));
    }

    private static EvidenceStatement Describe(TrailVerdict verdict, Log log, string? ownServer)
    {
        var server = ownServer ?? verdict.Newest?.Mark.Server;
        var owner = server is null ? "the console" : $"the KMS server {server}";
        var state = verdict.Break is null ? "intact" : "broken";
        var since = log.Oldest is { } time ? $" since {Period.Format(time)}" : "";
        var deleted = verdict.UsesDeletedUntil is { } until ? $" Uses of keys and KMIP objects until {Period.Format(until)} were deleted to make room." : "";
        return new(
            $"The trail of {owner} is {state}. It confirms {verdict.Calls} calls{since}, of which HSMs have signed {verdict.Calls - verdict.Unsigned}.{deleted}",
            EvidenceStatement.KmsLogged,
            new JsonObject
            {
                ["server"] = server,
                ["intact"] = verdict.Break is null,
                ["calls"] = verdict.Calls,
                ["first"] = Period.FormatIso(log.Oldest),
                ["head"] = verdict.Newest is { Signature.Head: var head } ? JsonNode.Parse(head.ToJson()) : null,
            }
        )
        {
            NeedsAttention = verdict.Break is not null,
        };
    }

    private static JsonObject? ParseCall(string line)
    {
        try
        {
            return JsonNode.Parse(line) as JsonObject;
        }
        catch (JsonException)
        {
            return null; // The verification has reported this line.
        }
    }

    /// <param name="Oldest">The time of its first call. Null if it is empty or broken.</param>
    public sealed record Log(string[] Servers, DateTimeOffset? Oldest, DateTimeOffset? Newest);
}
