using System.Globalization;
using Strongroom.Audit;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Trail;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>
/// The one reader of the trail. It reads the logs of all present and former machines, from local files and the repository, and names the periods that it
/// can't cover. An object serves one answer. Not thread-safe.
/// </summary>
public sealed class DeploymentLogs
{
    private const long MaxCachedBytesPerLog = 256 << 20;

    // The clocks of the machine that deletes and of the one that reads can differ.
    private static readonly TimeSpan ExpiryTolerance = TimeSpan.FromHours(1);

    private readonly Layout _layout;
    private readonly TrailAnchoring _anchoring;
    private readonly TrailEnds _ends;
    private readonly TimeProvider _time;
    private readonly List<(DateTimeOffset Since, DateTimeOffset Until)> _countedPeriods = [];
    private TimeSpan? _retention;

    private DeploymentLogs(Layout layout, TrailAnchoring anchoring, TrailEnds ends, TimeProvider time)
    {
        _layout = layout;
        _anchoring = anchoring;
        _ends = ends;
        _time = time;
    }

    /// <summary>After this time, the cluster's anchors show whether a call to another machine has arrived.</summary>
    public static TimeSpan AnchoredWithin { get; } = TrailSource.MaxSigningDelay + TimeSpan.FromSeconds(2);

    /// <summary>The newest calls of other machines can be missing without a gap, because they need up to a minute to arrive.</summary>
    public bool HasOtherMachines => _anchoring.HasOtherMachines;

    /// <summary>Why the cluster's anchors are not known; null if they are.</summary>
    public string? Unanchored => _ends.Anchors is null ? _anchoring.Cause : null;

    /// <summary>This machine's log is first.</summary>
    public TrailSource[] Logs => Listing.Logs;

    private TrailListing Listing => _ends.Listing;

    private TimeSpan Retention => _retention ??= new TrailRetention(_layout).FindTrailLimits()?.Age ?? new TrailFolders(_layout).Retention;

    /// <summary>Returns <see cref="HasOtherMachines"/> before any log is fetched.</summary>
    public static bool HasOtherMachinesIn(Layout layout) => new TrailAnchoring(layout).HasOtherMachines;

    /// <param name="patience">How long to wait for signed calls that have not reached the repository yet.</param>
    public static Task<DeploymentLogs> FetchAsync(Layout layout, TimeSpan patience, CancellationToken cancel) =>
        FetchAsync(layout, patience, TimeProvider.System, cancel);

    /// <summary>Finds the logs of all machines.</summary>
    /// <param name="patience">How long to wait for other machines, and for their newest calls.</param>
    /// <param name="time">Decides which calls have expired.</param>
    public static async Task<DeploymentLogs> FetchAsync(Layout layout, TimeSpan patience, TimeProvider time, CancellationToken cancel)
    {
        var anchoring = new TrailAnchoring(layout);
        var anchors = await anchoring.ListAnchorsAsync(cancel);
        var departures = anchors is null ? [] : await anchoring.ListDeparturesAsync(cancel);
        var down = anchors is null ? [] : await anchoring.FindDownAsync(patience, cancel);
        var poll = new PollTimer(patience) { Interval = TimeSpan.FromSeconds(0.5) };
        while (true)
        {
            var ends = new TrailEnds(await ListAsync(layout, FindOwnLogId(layout), cancel), anchors, down)
            {
                Departures = departures,
                OtherMachines = anchoring.OtherMachines,
            };
            if (poll.IsOver || !ends.IsWorthWaiting)
            {
                return new(layout, anchoring, ends, time);
            }

            await poll.PauseAsync(cancel);
        }
    }

    /// <summary>Returns the time of an event, or the earliest possible time if its line is damaged.</summary>
    public static DateTimeOffset TimeOf(string line)
    {
        const string Member = "\"eventTime\":\"";
        var memberStart = line.IndexOf(Member, StringComparison.Ordinal);
        var fromValue = line.AsSpan(memberStart < 0 ? line.Length : memberStart + Member.Length);
        var value = fromValue[..Math.Max(0, fromValue.IndexOf('"'))];
        return DateTimeOffset.TryParse(value, CultureInfo.InvariantCulture, out var time) ? time : DateTimeOffset.MinValue;
    }

    /// <summary>Returns the newest events of all logs that match, oldest first.</summary>
    /// <param name="matches">The search's filter. It is applied to command events that are not logged yet.</param>
    public List<string> ReadNewest(TrailSearch search, Func<string, bool> matches, int count, CancellationToken cancel)
    {
        var pendingCommands = ReadPendingCommands();
        List<string>[] byLog = [.. Logs.Select(log => search.WithCountedPeriods(_countedPeriods).ReadNewest(log, count, cancel))];
        var ownLines = byLog[0];
        bool IsInOwnLog(string id) => ownLines.Exists(line => line.Contains(id, StringComparison.Ordinal));
        var commands = pendingCommands.Where(row => matches(row.Line) && !IsInOwnLog(row.Id)).Select(row => row.Line);

        // Distinct is needed because the branches of a log begin with the same lines.
        return [.. byLog.SelectMany(lines => lines).Distinct().Concat(commands).OrderBy(TimeOf).TakeLast(count)];
    }

    /// <summary>Like <see cref="ReadNewest"/>, but without a limit. It reads the logs part by part while the caller enumerates.</summary>
    public IEnumerable<string> ReadAll(TrailSearch search, Func<string, bool> matches)
    {
        var commands = ReadPendingCommands().Where(row => matches(row.Line)).ToList();
        var counting = WithCountedPeriods(search);
        foreach (var line in MergeByTime(Logs.GroupBy(Listing.IdOf).Select(branches => ReadBranches(counting, branches))))
        {
            commands.RemoveAll(row => line.Contains(row.Id, StringComparison.Ordinal));
            yield return line;
        }

        foreach (var (_, line) in commands)
        {
            yield return line;
        }
    }

    /// <summary>Returns all events that match, one log after the other. The branches of a log repeat events, so a log
    /// with several branches keeps its events in memory to remove the duplicates.</summary>
    public IEnumerable<string> Read(TrailSearch search) => Logs.GroupBy(Listing.IdOf).SelectMany(branches => ReadBranches(search, branches));

    /// <summary>Returns a search that also records the periods in which refused calls were only counted, not logged.
    /// <see cref="GapsIn"/> reports these periods.</summary>
    public TrailSearch WithCountedPeriods(TrailSearch search) => search.WithCountedPeriods(_countedPeriods);

    /// <summary>Returns the gaps that overlap a period, oldest first. Call this after the search, so that the result
    /// includes the files that the search could not read.</summary>
    /// <param name="retention">Null for the deployment's own retention.</param>
    public LogGap[] GapsIn(DateTimeOffset since, DateTimeOffset until, TimeSpan? retention = null)
    {
        var expiredBefore = ExpiredBefore(_time.GetUtcNow(), retention);
        LogGap[] gaps =
        [
            .. _ends.FindGaps(expiredBefore),
            .. Logs.SelectMany(log => log.FindGaps(since, until, expiredBefore)),
            .. FindUnknownLogs(),
            .. FindCountedRefusalsGap(),
        ];
        return [.. gaps.Where(gap => gap.Overlaps(since, until)).Distinct().OrderBy(gap => gap.Until)];
    }

    /// <summary>Other machines' newest calls need a moment to arrive, even in a healthy cluster. Returns that gap if it
    /// overlaps the period from <paramref name="since"/> to <paramref name="until"/>.</summary>
    /// <param name="asked">A time just before the logs were fetched.</param>
    public LogGap[] PendingIn(DateTimeOffset since, DateTimeOffset until, DateTimeOffset asked)
    {
        var start = asked - AnchoredWithin;
        var gap = new LogGap(Log: "", GapCause.Pending, $"Calls to other machines since {start:u} may not have arrived yet.") { Since = start };
        return HasOtherMachines && gap.Overlaps(since, until) ? [gap] : [];
    }

    public TrailVerdict Verify(TrailSource log, DateTimeOffset since, DateTimeOffset now, TimeSpan? retention = null)
    {
        var trust = new TrailTrust(_anchoring.Certificates.ReadTrusted())
        {
            Anchor = FindAnchorToReach(log, since),
            ExpiredBefore = ExpiredBefore(now, retention),
            Since = since,
            EarlierEnds = log.EarlierEnds,
        };
        return TrailVerifier.Run(log, trust);
    }

    /// <summary>Finds the logs in a given repository, without asking an HSM.</summary>
    internal static async Task<DeploymentLogs> FetchAsync(
        Layout layout,
        LogRepository? store,
        (WireTrailAnchor[] Anchors, WireFormerHsm[] Departures) cluster,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        var listing = await TrailListing.FetchAsync(new TrailFolders(layout), () => store, FindOwnLogId(layout), cancel);
        var ends = new TrailEnds(listing, cluster.Anchors, down: []) { Departures = cluster.Departures };
        return new(layout, new TrailAnchoring(layout), ends, time);
    }

    /// <summary>Updates the cache of the other machines' logs, and keeps it within its size. Returns why that has failed, or null.</summary>
    internal static async Task<string?> TryFetchAsync(Layout layout, string? own, CancellationToken cancel)
    {
        try
        {
            var listing = await ListAsync(layout, own, cancel);
            listing.Trim(MaxCachedBytesPerLog);
            return listing.Outage;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or RefusalException)
        {
            return failed.Message.TrimEnd('.');
        }
    }

    internal static SignedMark? FindSignedMark(string folder)
    {
        try
        {
            return MarkFile.FindSigned(folder);
        }
        catch (InvalidDataException)
        {
            return null; // A line of the marks is damaged. The verification reports which one.
        }
    }

    private static IEnumerable<string> ReadBranches(TrailSearch search, IEnumerable<TrailSource> branches) =>
        branches.Count() == 1 ? search.Read(branches.First()) : branches.SelectMany(log => search.Read(log)).Distinct().OrderBy(TimeOf);

    // Keeps the order within each log. The readers hold no files between two lines, so they need no disposal.
    private static IEnumerable<string> MergeByTime(IEnumerable<IEnumerable<string>> logs)
    {
        var next = new PriorityQueue<IEnumerator<string>, DateTimeOffset>();
        foreach (var log in logs)
        {
            Advance(log.GetEnumerator());
        }

        while (next.TryDequeue(out var oldest, out _))
        {
            yield return oldest.Current;
            Advance(oldest);
        }

        void Advance(IEnumerator<string> log)
        {
            if (log.MoveNext())
            {
                next.Enqueue(log, TimeOf(log.Current));
            }
        }
    }

    private static string? FindOwnLogId(Layout layout)
    {
        var folder = new TrailFolders(layout).LocalLog;
        return FindSignedMark(folder)?.Mark.Log ?? TrailPart.ListIn(folder).Select(LocalLogs.ReadLogId).FirstOrDefault();
    }

    private static Task<TrailListing> ListAsync(Layout layout, string? own, CancellationToken cancel) =>
        TrailListing.FetchAsync(new TrailFolders(layout), () => LogRepository.FindFor(layout, new TrailAnchoring(layout).Cluster), own, cancel);

    private (string Id, string Line)[] ReadPendingCommands() =>
        [.. new CommandEvents(_layout).Read().Select(command => ($"{command.Event["eventID"]}", command.Event.ToJsonString()))];

    private DateTimeOffset ExpiredBefore(DateTimeOffset now, TimeSpan? retention) => now - (retention ?? Retention) + ExpiryTolerance;

    // Returns the sequence number and chain value up to which the log must be complete. Null if none is required.
    private (ulong, AuditDigest)? FindAnchorToReach(TrailSource log, DateTimeOffset since)
    {
        var id = Listing.IdOf(log);
        if (_ends.AnchorOf(id) is not { } anchor || since.ToUnixTimeSeconds() > (long)anchor.Time)
        {
            return null;
        }

        // This machine's log must reach its anchor. A copy of another machine's log may merely lag behind, which is
        // reported as a gap and not as a broken chain.
        bool IsNewestBranch() => log == Listing.BranchesOf(id)[^1];
        bool HasCaughtUp() => log.Outage is null && anchor.Sequence <= log.Newest?.Signature!.Head.Sequence;
        var isOwnLog = log == Logs[0];
        var mustReachAnchor = isOwnLog || (IsNewestBranch() && HasCaughtUp());
        return mustReachAnchor ? (anchor.Sequence, AuditDigest.From(anchor.Chain.Span)) : null;
    }

    private LogGap[] FindCountedRefusalsGap()
    {
        const string Reason =
            "a caller had so many that they were only counted. `refusalsNotLogged` in `strongroom trail list --failures --json` has their number";
        if (_countedPeriods is [])
        {
            return [];
        }

        var since = _countedPeriods.Min(period => period.Since);
        var until = _countedPeriods.Max(period => period.Until);
        return [LogGap.Of(log: "", GapCause.Lost, "Some refused calls", since, until, Reason)];
    }

    private IEnumerable<LogGap> FindUnknownLogs()
    {
        foreach (var hsm in _anchoring.FindHsmsWithoutAnchor(_ends.Anchors))
        {
            var text = $"The calls to the machine of {hsm} are missing, because its servers have not signed any. Start or upgrade them.";
            yield return new(Log: "", GapCause.Unreachable, text);
        }

        if (Listing.IncompleteReason is { } uncopied)
        {
            yield return new(Log: "", GapCause.Unreachable, $"Calls may be missing: {uncopied}.");
        }

        // An outage of the repository matters even with one machine: only it lists the logs from before a restore.
        var cause = HasOtherMachines ? _ends.Failure ?? Unanchored : Listing.Outage;
        var isOnlyOwnAnchored = _ends.Anchors is [var only] && only.Log == Listing.OwnLogId;
        var mayHaveOtherLogs = HasOtherMachines || Logs.Length > 1 || !isOnlyOwnAnchored;
        if (cause is not null && mayHaveOtherLogs)
        {
            yield return new(Log: "", GapCause.Unreachable, $"Calls to the servers of other machines may be missing: {cause}.");
        }
    }
}
