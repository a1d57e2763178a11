using System.Net;
using System.Net.Sockets;
using Strongroom.Audit;
using Strongroom.Audit.Reading;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.AuditClient;

/// <summary>
/// The reader of a cluster's audit logs. It returns the events of present and former HSMs, and the periods that it can't cover. Read <see cref="Gaps"/>
/// after the events, because reading finds some of them.
/// </summary>
public sealed class AuditReader(IReadOnlyList<HsmHistory> hsms, AuditArchive archive) : IAsyncDisposable
{
    private List<HsmClient> _clients = [];
    private LogSearch[] _searches = [];
    private EntryFilter _filter = new();

    /// <summary>The gaps of the last search, oldest first.</summary>
    public IReadOnlyList<LogGap> Gaps =>
        [
            .. _searches
                .SelectMany(search => search.Gaps)
                .Concat(FindUnknownLogs())
                .Concat(LabelGaps)
                .Where(gap => gap.Overlaps(_filter.From ?? DateTimeOffset.MinValue, _filter.Until ?? DateTimeOffset.MaxValue))
                .OrderBy(gap => gap.Until),
        ];

    /// <summary>The periods in which <see cref="FindFormerKeysAsync"/> may have missed keys. They are also among the <see cref="Gaps"/>.</summary>
    public IReadOnlyList<LogGap> LabelGaps { get; private set; } = [];

    /// <summary>Returns the gaps that could hide events from a result of <see cref="ReadNewestAsync"/>.</summary>
    /// <remarks>If the result has all the requested events, a gap before its oldest event hides nothing.</remarks>
    public IReadOnlyList<LogGap> GapsAmong(IReadOnlyList<AuditEntry> newest, int count)
    {
        bool ReachesResult(LogGap gap) => newest.Any(entry => entry.Event.Time <= gap.Until);
        return [.. Gaps.Where(gap => newest.Count < count || ReachesResult(gap))];
    }

    /// <summary>Asks the cluster for its HSMs, and each HSM for its segments.</summary>
    /// <exception cref="HsmRefusedException">The user may not read audit logs.</exception>
    public static async Task<AuditReader> OpenAsync(HsmClient admin, AuditArchive archive, TimeSpan answerWithin, CancellationToken cancel)
    {
        var hsms = await HsmHistory.ListFormerAsync(admin, cancel);
        var members = (await admin.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), cancel)).Hsms;
        var reader = new AuditReader(hsms, archive);
        try
        {
            foreach (var member in members)
            {
                hsms.Add(await reader.AskForHistoryAsync(admin, member, answerWithin, cancel));
            }
        }
        catch
        {
            await reader.DisposeAsync();
            throw;
        }

        // A restored cluster does not know the HSMs that joined after its backup, but the archive has their logs.
        // The restore has removed them too, so they get the latest known time of departure.
        var lastDeparture = hsms.Max(hsm => hsm.Left);
        var forgotten = archive.Segments.Select(copy => copy.Hsm).Except(hsms.Select(hsm => hsm.Hsm)).ToArray();
        hsms.AddRange(forgotten.Select(hsm => new HsmHistory(hsm) { Left = lastDeparture }));
        return reader;
    }

    /// <summary>Returns the matching events in the order of their time.</summary>
    /// <param name="firstOf">Returns the number of the first wanted event of an HSM. Null: all events.</param>
    public IAsyncEnumerable<AuditEntry> ReadAsync(EntryFilter filter, Func<string, ulong>? firstOf, CancellationToken cancel) =>
        EventOrder.MergeAsync(BeginSearches(filter, firstOf).Select(search => search.ReadOldestFirstAsync(cancel)), cancel);

    /// <summary>Returns the newest matching events, oldest first.</summary>
    /// <param name="takes">A condition that events must meet in addition to the filter.</param>
    /// <param name="firstOf">As for <see cref="ReadAsync"/>.</param>
    public async Task<List<AuditEntry>> ReadNewestAsync(
        EntryFilter filter,
        Func<AuditEntry, bool> takes,
        int count,
        Func<string, ulong>? firstOf,
        CancellationToken cancel
    )
    {
        List<IAsyncEnumerable<AuditEntry>> newestOfEachHsm = [];
        foreach (var search in BeginSearches(filter, firstOf))
        {
            newestOfEachHsm.Add((await search.ReadNewestAsync(count, takes, cancel)).ToAsyncEnumerable());
        }

        return await EventOrder.MergeAsync(newestOfEachHsm, cancel).TakeLast(count).ToListAsync(cancel);
    }

    /// <summary>Returns the keys that were destroyed or renamed while they had a label. It reads all events from <paramref name="since"/> until now.</summary>
    public async Task<HashSet<ulong>> FindFormerKeysAsync(string label, DateTimeOffset? since, CancellationToken cancel)
    {
        HashSet<ulong> keys = [];
        List<AuditEntry> unlabelled = [];
        await foreach (var entry in ReadAsync(new(From: since) { LostLabel = label, OrUnlabelled = true }, firstOf: null, cancel))
        {
            if (EntryFilter.NamesLabel(entry.Event))
            {
                keys.Add(entry.Event.Key.GetValueOrDefault());
            }
            else
            {
                unlabelled.Add(entry);
            }
        }

        if (unlabelled.Count > 0)
        {
            var starts = await ReadAsync(new(Operation: AuditOperation.Start), firstOf: null, cancel).ToListAsync(cancel);
            LabelGaps = [.. UnlabelledEvents.FindGaps(unlabelled, starts)];
        }

        return keys;
    }

    /// <summary>Finds only the logs that are missing or have lost their beginning, without reading events.</summary>
    public async Task<IReadOnlyList<LogGap>> FindAbsentAsync(EntryFilter filter, CancellationToken cancel)
    {
        foreach (var search in BeginSearches(filter, firstOf: null))
        {
            await search.PlanAsync(cancel);
        }

        return Gaps;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients)
        {
            await client.DisposeAsync();
        }

        _clients = [];
    }

    private LogSearch[] BeginSearches(EntryFilter filter, Func<string, ulong>? firstOf)
    {
        _filter = filter;
        _searches = [.. hsms.Select(hsm => new LogSearch(hsm, ArchiveOf(hsm), filter, firstOf?.Invoke(hsm.Hsm) ?? 0))];
        return _searches;
    }

    // A new HSM can be given the id of a removed one. The copies under that id then belong to the new HSM.
    private AuditArchive ArchiveOf(HsmHistory hsm)
    {
        var isIdReused = hsm.Left is not null && hsms.Any(other => other.Hsm == hsm.Hsm && other.Left is null);
        return isIdReused ? new() : archive;
    }

    private async Task<HsmHistory> AskForHistoryAsync(HsmClient admin, WireHsmPlace place, TimeSpan answerWithin, CancellationToken cancel)
    {
        try
        {
            var address = (await Outgoing.ResolveAsync(place.Address, cancel))[0];
            _clients.Add(admin.At(new IPEndPoint(address, (int)place.Port), answerWithin));
            return await HsmHistory.AskAsync(place.Hsm, new AuditSource(_clients[^1]), cancel);
        }
        catch (SocketException unknown)
        {
            return new(place.Hsm) { UnreachableReason = unknown.Message };
        }
    }

    private LogGap[] FindUnknownLogs() =>
        archive.HasFailed ? [new(Log: "", GapCause.Unreachable, $"The events of former HSMs may be missing. {archive.Unreachable}")] : [];
}
