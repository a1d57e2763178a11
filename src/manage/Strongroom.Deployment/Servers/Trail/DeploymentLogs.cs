using Strongroom.Audit;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Trail;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.Trail;

/// <summary>Finds the logs of calls of all machines, and says which calls this machine can't show.</summary>
public sealed class DeploymentLogs
{
    // A signature does not cover the calls that arrive while the HSM is asked for it.
    private static readonly TimeSpan MaxSigningDelay = TimeSpan.FromSeconds(15);

    private readonly Layout _layout;
    private readonly TrailFolders _folders;
    private readonly TrailAnchoring _anchoring;
    private readonly List<Gap> _gaps = [];
    private WireTrailAnchor[]? _anchors;
    private string? _own;
    private TimeSpan? _retention;

    private DeploymentLogs(Layout layout) => (_layout, _folders, _anchoring) = (layout, new(layout), new(layout));

    /// <param name="Until">The time of the newest call that is known to be missing.</param>
    /// <param name="IsOfLostMachine">Whether the log's machine has left the cluster, so that waiting or repairing does not help.</param>
    public sealed record Gap(string Text, DateTimeOffset Until, bool IsOfLostMachine = false)
    {
        /// <summary>Whether only the last moments of a lost machine are missing, which no store can have.</summary>
        public bool IsUnavoidable { get; init; }

        /// <summary>No call before this time is missing.</summary>
        public DateTimeOffset Since { get; init; } = DateTimeOffset.MinValue;

        /// <summary>Whether calls of a period may be missing. The period does not include its end.</summary>
        public bool Overlaps(DateTimeOffset since, DateTimeOffset until) => Until >= since && Since < until;
    }

    /// <summary>Describes calls that this machine's log has lost before their time; null if it has all its files.</summary>
    public string? FindDeleted(DateTimeOffset since, DateTimeOffset now) =>
        Array.Find(TrailPart.In(_folders.Own), part =>
            part.Form == PartForm.Gone && part.EndOfDay > since && part.EndOfDay > now - Retention + TimeSpan.FromDays(1)
        )
            is { } gone
            ? $"Calls of {gone.Day:yyyy-MM-dd} were deleted from {gone.Folder}. The other machines may still have them."
            : null;

    public IReadOnlyList<Gap> Gaps => _gaps;

    /// <summary>The newest calls of other machines can be missing without a gap, because they need up to a minute to arrive.</summary>
    public bool HasOtherMachines => _anchoring.HasOtherMachines;

    /// <summary>Why the cluster's anchors are not known; null if they are.</summary>
    public string? Unanchored => _anchors is null ? _anchoring.Cause : null;

    /// <summary>This machine's log is first.</summary>
    public string[] Folders => _folders.ListLogs();

    private TimeSpan Retention => _retention ??= new TrailRetention(_layout).Find()?.Age ?? _folders.Retention;

    /// <summary>Updates this machine's copies of the other logs.</summary>
    /// <param name="patience">How long to wait for marks that the cluster knows, but that have not reached the store yet.</param>
    public static async Task<DeploymentLogs> FetchAsync(Layout layout, TimeSpan patience, CancellationToken cancel)
    {
        var logs = new DeploymentLogs(layout);
        logs._anchors = await logs._anchoring.ListAsync(cancel);
        await logs.CatchUpAsync(patience, cancel);
        return logs;
    }

    /// <summary>Fetches the audit logs of HSMs that can't be asked themselves. Returns their folders.</summary>
    /// <exception cref="IOException">The store can't be read.</exception>
    public static async Task<string[]> FetchAuditLogsAsync(Layout layout, string cluster, IReadOnlyCollection<string> except, CancellationToken cancel)
    {
        if (LogStore.Of(layout, Array.Find(DeploymentFile.Read(layout).Clusters, known => known.Cluster == cluster)) is not { } store)
        {
            return [];
        }

        var copies = new TrailFolders(layout).Copies;
        var sources = await store.ListSourcesAsync(cancel);
        var logs = sources.Select(source => LogBranch.Parse(source).Log).Where(log => !TrailLink.IsLogId(log)).Except(except);
        string[] hsms = [.. logs.Select(log => LogBranch.Newest(log, sources).Source)];
        foreach (var hsm in hsms)
        {
            await new LogFetcher(store, copies).FetchAsync(hsm, cancel);
        }

        return Array.ConvertAll(hsms, hsm => Path.Combine(copies, hsm));
    }

    /// <summary>Returns the newest events of all logs that match, oldest first.</summary>
    /// <param name="takes">The search's own test, for the events of commands that are not in the log yet.</param>
    public List<string> ReadNewest(TrailSearch search, Func<string, bool> takes, int count, CancellationToken cancel)
    {
        var waiting = new CommandEvents(_layout).Read().Select(one => (Id: $"{one.Event["eventID"]}", Line: one.Event.ToJsonString())).ToArray();
        List<string>[] found = [.. Folders.Select(folder => search.ReadNewest(folder, count, cancel))];
        var commands = waiting
            .Where(one => takes(one.Line) && !found[0].Exists(line => line.Contains(one.Id, StringComparison.Ordinal)))
            .Select(one => one.Line);

        // The branches of a log begin with the same lines.
        return [.. found.SelectMany(lines => lines).Distinct().Concat(commands).OrderBy(TimeOf, StringComparer.Ordinal).TakeLast(count)];
    }

    /// <summary>Verifies one of the <see cref="Folders"/>.</summary>
    public TrailVerdict Verify(string folder, DateTimeOffset since, DateTimeOffset now, TimeSpan? retention = null)
    {
        var newest = FindSigned(folder);
        var anchor = _anchors?.Where(one => one.Log == (folder == _folders.Own ? _own : newest?.Mark.Log)).Cast<WireTrailAnchor?>().FirstOrDefault();

        // A copy that is behind is a gap, and not a break.
        var branches = BranchesOf(newest?.Mark.Log);
        var isDue = folder == _folders.Own || (folder == branches.LastOrDefault() && anchor?.Sequence <= newest?.Signature!.Head.Sequence);
        var trust = new TrailTrust(_anchoring.Certificates.ReadTrusted())
        {
            Anchor =
                anchor is { } known && isDue && (ulong)Math.Max(0, since.ToUnixTimeSeconds()) <= known.Time
                    ? (known.Sequence, AuditDigest.From(known.Chain.Span))
                    : null,
            ExpiredBefore = now - (retention ?? Retention) + TimeSpan.FromHours(1),
            Since = since,
            EarlierEnds = [.. branches.TakeWhile(branch => branch != folder).Select(FindSigned).OfType<SignedMark>().Select(end => end.Signature!.Head.Chain)],
        };
        return TrailVerifier.Run(folder, trust);
    }

    internal static SignedMark? FindSigned(string folder)
    {
        try
        {
            return MarkFile.FindSigned(folder);
        }
        catch (InvalidDataException)
        {
            return null; // The verification names the line.
        }
    }

    // All events write their time in one form, so the texts can be compared.
    private static string TimeOf(string line) =>
        line.IndexOf("\"eventTime\":\"", StringComparison.Ordinal) is >= 0 and var at ? line.Substring(at, Math.Min(37, line.Length - at)) : "";

    private async Task CatchUpAsync(TimeSpan patience, CancellationToken cancel)
    {
        var own = _own = FindSigned(_folders.Own)?.Mark.Log ?? TrailPart.In(_folders.Own).Select(LocalLogs.ReadLogId).FirstOrDefault();
        var others = Array.FindAll(_anchors ?? [], anchor => anchor.Log != own);

        // A cluster that was restored from a backup has no anchors of logs that began after it. So the store is always asked.
        var cause = await TryFetchAsync(own, cancel);
        if (others is [] && !_anchoring.HasOtherMachines)
        {
            return;
        }

        for (
            var poll = new PollTimer(patience) { Interval = TimeSpan.FromSeconds(0.5) };
            cause is null && others.Any(anchor => anchor.IsMember && IsBehind(anchor)) && !poll.IsOver;

        )
        {
            await poll.PauseAsync(cancel);
            cause = await TryFetchAsync(own, cancel);
        }

        _gaps.AddRange(others.Where(IsBehind).Select(anchor => GapOf(anchor, cause)).Where(gap => gap.Until > DateTimeOffset.UtcNow - Retention));
        _gaps.AddRange(
            _anchoring
                .FindSilent(_anchors)
                .Select(hsm => new Gap(
                    $"The calls to the machine of {hsm} are missing, because its servers have not signed any. Start or upgrade them.",
                    DateTimeOffset.MaxValue
                ))
        );
        if (_anchoring.HasOtherMachines && (_anchors is null || (cause is not null && _gaps is [])))
        {
            _gaps.Add(new($"Calls to the servers of other machines may be missing: {cause ?? _anchoring.Cause}.", DateTimeOffset.MaxValue));
        }
    }

    private bool IsBehind(WireTrailAnchor anchor) => !(CopyOf(anchor)?.Sequence >= anchor.Sequence);

    private AuditHead? CopyOf(WireTrailAnchor anchor) =>
        BranchesOf(anchor.Log).Select(branch => FindSigned(branch)?.Signature!.Head).MaxBy(head => head?.Sequence);

    // Returns the folders of a log, the oldest branch first.
    private string[] BranchesOf(string? log) =>
        [
            .. from folder in Folders
            let branch = folder == _folders.Own ? new LogBranch(_own ?? "", int.MaxValue) : LogBranch.Parse(Path.GetFileName(folder))
            where branch.Log == log
            orderby branch.Number
            select folder,
        ];

    private Gap GapOf(WireTrailAnchor anchor, string? cause)
    {
        var until = DateTimeOffset.FromUnixTimeSeconds((long)anchor.Time + 1);
        var from = CopyOf(anchor) is { } head ? $"from {head.Time:u} " : "";
        return new(
            $"The calls to the servers of the machine {Printable.Text(anchor.Machine)} {from}until {until:u} are missing: {cause ?? "the store for backups does not have them"}.",
            until,
            !anchor.IsMember
        )
        {
            Since = CopyOf(anchor)?.Time - MaxSigningDelay ?? DateTimeOffset.MinValue,
            IsUnavoidable = !anchor.IsMember && cause is null && CopyOf(anchor)?.Sequence + 2 >= anchor.Sequence,
        };
    }

    /// <summary>Fetches all logs of calls except the branch that this machine writes. Returns why that has failed, or null.</summary>
    internal static async Task<string?> TryFetchAsync(Layout layout, string? own, CancellationToken cancel)
    {
        try
        {
            if (LogStore.Of(layout, new TrailAnchoring(layout).Cluster) is not { } store)
            {
                return "machines exchange their logs through the store for backups, and there is none. Choose one with `strongroom backup region store`";
            }

            var sources = await store.ListSourcesAsync(cancel);
            var written = own is null ? null : LogBranch.Newest(own, sources).Source;
            foreach (var source in sources.Where(source => TrailLink.IsLogId(LogBranch.Parse(source).Log) && source != written))
            {
                await new LogFetcher(store, new TrailFolders(layout).Copies).FetchAsync(source, cancel);
            }

            return null;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or RefusalException)
        {
            return failed.Message.TrimEnd('.');
        }
    }

    private Task<string?> TryFetchAsync(string? own, CancellationToken cancel) => TryFetchAsync(_layout, own, cancel);
}
