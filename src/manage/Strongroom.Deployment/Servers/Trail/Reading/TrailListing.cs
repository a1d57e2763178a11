using Strongroom.Audit;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>The logs of calls that this machine and the repository have at one time.</summary>
internal sealed class TrailListing(TrailFolders folders, string? own)
{
    private readonly Dictionary<string, ArchivedLog> _archives = [];
    private readonly Dictionary<string, string> _cacheFailures = [];
    private string? _ownSource;

    /// <summary>The id of this machine's log. Null before its first mark.</summary>
    public string? OwnLogId { get; } = own;

    public bool HasRepository { get; private set; } = true;

    /// <summary>Why the repository could not be listed, or null.</summary>
    public string? Outage { get; private set; }

    /// <summary>Why the repository can still lack older logs, or null.</summary>
    public string? IncompleteReason { get; private set; }

    /// <summary>This machine's log is first.</summary>
    public TrailSource[] Logs { get; private set; } = [];

    /// <summary>Lists the repository, and updates the cache of the other machines' newest parts.</summary>
    /// <param name="open">Returns the repository, or null if there is none.</param>
    public static async Task<TrailListing> FetchAsync(TrailFolders folders, Func<LogRepository?> open, string? own, CancellationToken cancel)
    {
        var listing = new TrailListing(folders, own);
        try
        {
            await listing.ListAsync(open(), cancel);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or RefusalException)
        {
            listing.Outage = failed.Message.TrimEnd('.');
        }

        listing.Logs = listing.CombineLocalAndStored();
        return listing;
    }

    public string IdOf(TrailSource log) => BranchOf(log.Folder).Log;

    /// <summary>Returns the branches of a log, oldest first.</summary>
    public TrailSource[] BranchesOf(string id) => [.. Logs.Where(log => IdOf(log) == id).OrderBy(log => BranchOf(log.Folder).Number)];

    /// <summary>Returns why a log's newest calls could not be fetched, or null.</summary>
    public string? FindFailure(string id) => _cacheFailures.GetValueOrDefault(id) ?? Outage;

    /// <summary>Shrinks the cache of each other log.</summary>
    public void Trim(long maxBytes)
    {
        foreach (var (source, archive) in _archives.Where(entry => entry.Key != _ownSource))
        {
            LogCopy.Create(folders.Copies, source).Trim(archive, maxBytes);
        }
    }

    private async Task ListAsync(LogRepository? store, CancellationToken cancel)
    {
        if (store is null)
        {
            HasRepository = false;
            return;
        }

        IncompleteReason = store.IncompleteReason;
        var sources = await store.ListSourcesAsync(cancel);
        if (sources is [])
        {
            await store.ReadClockAsync(cancel); // Fails if the folder is only an empty mount point.
        }

        _ownSource = OwnLogId is null ? null : LogBranch.Newest(OwnLogId, sources).Source;
        foreach (var source in sources.Where(source => TrailLink.IsLogId(LogBranch.Parse(source).Log)))
        {
            var cached = source == _ownSource ? null : await TryCacheAsync(store, source, cancel);
            _archives[source] = cached ?? await ArchivedLog.ListAsync(store, source, cancel);
        }
    }

    // Returns null after a failure, because a full disk or one damaged piece must not hide the other parts and logs.
    private async Task<ArchivedLog?> TryCacheAsync(LogRepository store, string source, CancellationToken cancel)
    {
        try
        {
            return await new LogFetcher(store, folders.Copies) { IsCache = true }.FetchAsync(source, cancel);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            _cacheFailures[LogBranch.Parse(source).Log] = failed.Message.TrimEnd('.');
            return null;
        }
    }

    private TrailSource[] CombineLocalAndStored()
    {
        var otherSources = _archives.Keys.Where(source => source != _ownSource);
        var cacheFolders = otherSources.Select(source => Path.Combine(folders.Copies, source));
        var listed = folders.ListLogs().Union(cacheFolders).ToArray();

        // Each branch refers to its earlier branches, so create those first. The result keeps the listed order.
        List<TrailSource> logs = [];
        foreach (var folder in listed.OrderBy(folder => BranchOf(folder).Number))
        {
            var sourceName = folder == folders.LocalLog ? _ownSource ?? "" : Path.GetFileName(folder);
            var archive = _archives.GetValueOrDefault(sourceName);
            var outage = archive is null ? Outage ?? IncompleteReason : IncompleteReason;
            var earlier = logs.Where(log => IdOf(log) == BranchOf(folder).Log);
            logs.Add(new(folder, archive) { Outage = outage, EarlierBranches = [.. earlier] });
        }

        return [.. logs.OrderBy(log => Array.IndexOf(listed, log.Folder))];
    }

    // This machine's own folder is always the newest branch of its log.
    private LogBranch BranchOf(string folder) => folder == folders.LocalLog ? new(OwnLogId ?? "", int.MaxValue) : LogBranch.Parse(Path.GetFileName(folder));
}
