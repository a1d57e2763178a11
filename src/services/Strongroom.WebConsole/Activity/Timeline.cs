using System.Globalization;
using Strongroom.Audit;
using Strongroom.Audit.Exports;
using Strongroom.AuditClient;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Files;
using Strongroom.WebConsole.Clusters;

namespace Strongroom.WebConsole.Activity;

/// <summary>The newest matching events of all logs that the person can read. Audit logs need the login of a cluster's admin or auditor.</summary>
internal sealed class Timeline(Visit visit, string key, string show)
{
    // Logs are only nearly in the order of time, and a page must not end between events of the same millisecond. So more events are read than shown.
    private const int MinExtraEvents = 200;

    private const int MaxHours = 100_000;

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);

    private static readonly AuditOperation[] Routine =
    [
        AuditOperation.ResumeLogin,
        AuditOperation.EndInstance,
        AuditOperation.OpenSession,
        AuditOperation.CloseSession,
        AuditOperation.AuditRead,
        AuditOperation.AuditSummary,
    ];

    private static readonly AuditOperation[] Uses =
    [
        .. Enum.GetValues<AuditOperation>().Where(code => code is >= AuditOperation.Encrypt and <= AuditOperation.SeedRandom),
        AuditOperation.SealData,
        AuditOperation.OpenData,
        AuditOperation.UseKeyToken,
    ];

    private readonly DateTimeOffset? _from = ParseTime(visit["from"])
        ?? (visit.IsSet("hours") ? visit.Site.Time.GetUtcNow().AddHours(-Math.Min(visit.Number("hours"), MaxHours)) : null);
    private DateTimeOffset? _until = ParseTime(visit["before"]) ?? ParseTime(visit["until"], isEnd: true);

    // Taken once, so that a logout during an export makes it fail instead of leaving events out.
    private readonly KeyValuePair<string, ClusterLogin>[] _clusters =
    [
        .. visit.Session.Clusters.Where(login => login.Value is { IsOfficer: true, Challenge: null }),
    ];

    /// <summary>The ARNs of the keys that have the searched alias. Calls about them match too.</summary>
    public string[] KeysOfAlias { get; init; } = [];

    /// <summary>Why events may be missing.</summary>
    public List<RefusedException> Gaps { get; } = [];

    /// <summary>Which keys of each cluster the searched text has selected as a label.</summary>
    public HashSet<string> LabelNotes { get; } = [];

    /// <summary>Set if a card shows only this many changes. Older gaps and deleted uses don't concern it.</summary>
    public int? RecentChanges { get; init; }

    /// <summary>Whether a whole request for events has failed, so that the next page can't continue it.</summary>
    public bool HasFailed { get; private set; }

    public bool HasOtherMachines { get; private set; }

    /// <summary>Whether no key of a cluster has the searched text as its label. This is not a gap, because the text can also name a user or a KMS key.</summary>
    public bool IsLabelUnknown { get; private set; }

    /// <summary>The result of the last verification of the logs of calls. Null if there was none.</summary>
    public JsonNode? Verification { get; private set; }

    /// <summary>Reads the next page of events. Each call continues where the previous one ended.</summary>
    /// <returns>The events, newest first, and whether there are older ones.</returns>
    public async Task<(TimelineEvent[] Events, bool HasMore)> ReadAsync(int count, bool withAuditLogs)
    {
        List<TimelineEvent> events = [];
        var wanted = count + Math.Max(MinExtraEvents, count / 2);
        await ReadOrAddGapAsync(log: "", async () => events.AddRange(await ReadCallsAsync(wanted)));
        foreach (var (cluster, login) in withAuditLogs ? _clusters : [])
        {
            await ReadOrAddGapAsync(cluster, async () => events.AddRange(await ReadAuditLogAsync(login.Client, cluster, wanted)));
        }

        var ordered = events.OrderByDescending(entry => entry.Time).ToArray();

        // Keep events with the same time on one page. The next page has only older events, so it would skip the rest.
        var page = ordered.TakeWhile((item, index) => index < count || item.Time == ordered[count - 1].Time).ToArray();
        _until = page is [.., var last] ? last.Time : _until;
        return (page, page.Length < ordered.Length);
    }

    private static DateTimeOffset? ParseTime(string text, bool isEnd = false)
    {
        if (text.Length == 0)
        {
            return null;
        }

        var time = isEnd ? TypedTime.ParseEnd(text, DateTimeOffset.UtcNow) : TypedTime.Parse(text, DateTimeOffset.UtcNow);
        return time?.Year > 1970 ? time : throw new RefusedException($"'{text}' is not a time after 1970, such as 2026-12-24T18:00Z.");
    }

    // `log` is a cluster's id, or "" for the logs of calls.
    private async Task ReadOrAddGapAsync(string log, Func<Task> read)
    {
        try
        {
            await read();
        }
        catch (Exception failed)
            when (failed is RefusedException or HsmRefusedException or HsmUnreachableException or AuditFormatException or System.Net.Sockets.SocketException)
        {
            HasFailed = true;
            Gaps.Add(failed as RefusedException ?? new RefusedException($"The audit log of {log} is missing here: {failed.Message}"));
        }
    }

    private async Task<IEnumerable<TimelineEvent>> ReadCallsAsync(int count)
    {
        var search = new JsonObject
        {
            ["Limit"] = count.ToString(CultureInfo.InvariantCulture),
            ["User"] = visit["user"].OrNull(),
            ["Key"] = key.OrNull(),
            ["KeyIds"] = string.Join(' ', KeysOfAlias).OrNull(),
            ["Action"] = visit["operation"].OrNull(),
            ["Request"] = visit["request"].OrNull(),
            ["Show"] = show,
            ["From"] = _from?.ToString("O"),
            ["Until"] = _until?.ToString("O"),
        };
        var found = await visit.CallAsync("cloudtrail", "LookupEvents", search);
        Verification = found[nameof(Verification)];
        HasOtherMachines = found.Flag(nameof(HasOtherMachines));
        var events = found.Items("Events").Select(TimelineEvent.OfCall).ToArray();
        var gaps = found.Items(nameof(Gaps)).Select(gap => $"{gap}");
        if (RecentChanges is { } shownCount) // Report only the gaps that could hide one of the newest changes.
        {
            var oldestShown = events.Length < shownCount ? DateTimeOffset.MinValue : events[^shownCount].Time;
            gaps = CallGaps.ListHidingChanges(found, oldestShown);
        }

        Gaps.AddRange(gaps.Select(gap => new RefusedException(gap)));
        return events;
    }

    private async Task<IEnumerable<TimelineEvent>> ReadAuditLogAsync(HsmClient admin, string cluster, int count)
    {
        var handle = ClusterKeysTab.HandleOf(key);
        var action = visit["operation"];
        bool IsSearched(AuditOperation code) => code.ToString().Contains(action, StringComparison.OrdinalIgnoreCase);
        var operations = Array.FindAll(Enum.GetValues<AuditOperation>(), IsSearched);
        if (visit.IsSet("request") || operations.Length == 0)
        {
            return [];
        }

        var archive = await AuditArchiveRelay.AskAsync(visit.Site.Control, cluster, visit.Cancel);
        await using var reader = await AuditReader.OpenAsync(admin, archive, AnswerWithin, visit.Cancel);
        HashSet<ulong> keysWithLabel = [];
        var filter = new EntryFilter(Key: handle, Failures: show == "refused", From: _from, Until: _until);
        var searchesLabel = handle is null && key is not "";
        if (searchesLabel)
        {
            keysWithLabel = await ClusterKeyList.FindByLabelAsync(admin, key, visit.Cancel);
            keysWithLabel.UnionWith(await reader.FindFormerKeysAsync(key, _from, visit.Cancel));
            if (keysWithLabel.Count > 0)
            {
                LabelNotes.Add(FilterText.DescribeLabel(keysWithLabel));
            }
        }

        IsLabelUnknown |= searchesLabel && keysWithLabel.Count == 0;
        var entries = await reader.ReadNewestAsync(filter, Matches, count, firstOf: null, visit.Cancel);
        Gaps.AddRange(reader.Gaps.Select(gap => new RefusedException(gap.Text)));
        return entries.Select(entry => TimelineEvent.OfAudit(JsonNode.Parse(JsonLines.ToText(entry))!));

        bool MatchesKeyText(AuditEntry entry) =>
            keysWithLabel.Contains(entry.Event.Key ?? 0)
            || keysWithLabel.Contains(entry.Event.SecondKey ?? 0)
            || Array.Exists([entry.Event.Target?.Name ?? "", entry.Log.Cluster, entry.Log.Hsm], name => name.Contains(key, StringComparison.OrdinalIgnoreCase));

        bool IsHidden(AuditOperation operation) =>
            show switch
            {
                "changes" => Routine.Contains(operation) || Uses.Contains(operation),
                "uses" => Routine.Contains(operation),
                _ => false,
            };

        bool Matches(AuditEntry entry) =>
            (handle is not null || MatchesKeyText(entry)) // The filter has already compared the handle.
            && operations.Contains(entry.Event.Operation)
            && entry.Subject.User.Contains(visit["user"], StringComparison.OrdinalIgnoreCase)
            && !IsHidden(entry.Event.Operation);
    }
}
