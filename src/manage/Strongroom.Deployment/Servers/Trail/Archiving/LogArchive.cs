using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>Keeps one log in the repository, and knows which local parts the machine can free without a loss. Only one loop may send.</summary>
internal sealed class LogArchive(LogRepository repository, string log, TimeProvider time)
{
    // New records wait while old ones are read back.
    private const long MaxBytesReadBack = 128 << 20;

    // A snapshot can preserve this process with its memory. Its clock then jumps, and the repository must be asked again.
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    // A new listing shows the files that the repository has lost.
    private static readonly TimeSpan ListEvery = TimeSpan.FromHours(1);

    private readonly HashSet<string> _readBack = [];
    private volatile string[] _confirmed = [];
    private LogShipper? _shipper;

    // The newest growing file of the last run.
    private (string Path, long? Final) _lastGrowingFile;

    // The part that was growing in the last complete run, until it is read back.
    private string? _unconfirmedPart;
    private DateTimeOffset _lastListing;
    private DateTimeOffset _lastSuccess;

    public LogRepository Repository => repository;

    public string Log => log;

    /// <summary>The local parts or segments whose files were all read back, oldest first. Any thread can read it.</summary>
    public string[] Confirmed => _confirmed;

    /// <summary>The newest part of the last complete run. Empty before that run.</summary>
    public string LastSent { get; private set; } = "";

    /// <summary>The path of the oldest local file that contradicts the repository, or null.</summary>
    public string? Differing { get; private set; }

    /// <summary>The last complete run before a part was deleted unsent, and the last time at which that was noticed. Otherwise null.</summary>
    public (DateTimeOffset Sent, DateTimeOffset Noticed)? Loss { get; private set; }

    public bool IsFailing { get; private set; }

    /// <exception cref="IOException">The repository has failed. The next call tries again.</exception>
    public async Task SendAsync(IReadOnlyList<(string Path, long? Final)> files, LogLimits limits, CancellationToken cancel)
    {
        var parts = files.Where(file => LogPiece.HasAllRecords(file.Path)).Select(file => PartOf(file.Path)).ToArray();
        if (_unconfirmedPart is not null && parts is [var oldest, ..] && string.CompareOrdinal(oldest, _unconfirmedPart) > 0)
        {
            Loss = (_lastSuccess, time.GetUtcNow()); // That part was deleted before it was completely sent.
        }

        // A log can be restored to an older state while this process runs. Only a new shipper notices that.
        var growing = files.LastOrDefault(file => file.Final > 0);
        var isOlderFile = string.CompareOrdinal(growing.Path, _lastGrowingFile.Path) < 0;
        var hasShrunk = growing.Path == _lastGrowingFile.Path && growing.Final < _lastGrowingFile.Final;
        if (isOlderFile || hasShrunk)
        {
            _shipper = null;
        }

        _lastGrowingFile = growing;
        var shipper = TakeShipper();
        IsFailing = true; // Stays true if an exception escapes.
        try
        {
            await shipper.RunAsync(files, written => time.GetUtcNow() - written >= limits.Age, cancel);
            await ReadBackAsync(shipper, files, limits.Bytes / 2, cancel);
            Differing = files.Select(file => file.Path).FirstOrDefault(shipper.Differs);
            LastSent = files.Count > 0 ? PartOf(files[^1].Path) : "";
            _unconfirmedPart = parts.LastOrDefault();
        }
        catch (FileNotFoundException gone) when (files.Any(file => Path.GetFileName(file.Path) == Path.GetFileName(gone.FileName)))
        {
            // A local file was compressed or thinned meanwhile. The next run sends the new file.
        }
        finally
        {
            _confirmed = [.. _readBack.Order(StringComparer.Ordinal)];
            _unconfirmedPart = _readBack.Contains(_unconfirmedPart ?? "") ? null : _unconfirmedPart;
        }

        _shipper = shipper;
        _lastSuccess = time.GetUtcNow();
        IsFailing = false;
    }

    private static string PartOf(string path) => LogPiece.PartNameOf(Path.GetFileName(path));

    // Returns the last run's shipper if it is recent, or a new one. Only a run that succeeds puts its shipper back.
    private LogShipper TakeShipper()
    {
        var previous = _shipper;
        var now = time.GetUtcNow();
        _shipper = null;
        var isRecent = (now - _lastSuccess).Duration() < MaxPause && now - _lastListing < ListEvery;
        if (previous is not null && isRecent)
        {
            return previous;
        }

        _lastListing = now;
        return new(repository, log) { OnMissingFile = name => _readBack.Remove(LogPiece.PartNameOf(name)) };
    }

    // Verifies the repository's copies of the parts, oldest first, and skips the newest ones. A part is therefore
    // verified shortly before its local copy is deleted, and a restart does not download the whole log.
    private async Task ReadBackAsync(LogShipper shipper, IReadOnlyList<(string Path, long? Final)> files, long newestBytesToSkip, CancellationToken cancel)
    {
        var recordFiles = files.Select(file => file.Path).Where(LogPiece.HasAllRecords);
        var completeParts = recordFiles.Select(path => (Part: PartOf(path), Bytes: LocalLogs.ReadLength(path))).ToArray();
        _readBack.IntersectWith(completeParts.Select(entry => entry.Part));
        var filesByPart = files.ToLookup(file => PartOf(file.Path));
        var bytesFromHere = completeParts.Sum(entry => entry.Bytes);
        var bytesRead = 0L;
        foreach (var (part, bytes) in completeParts)
        {
            if (bytesFromHere <= newestBytesToSkip || bytesRead >= MaxBytesReadBack)
            {
                return;
            }

            bytesFromHere -= bytes;
            if (!_readBack.Contains(part) && await VerifyPartAsync(part))
            {
                _readBack.Add(part);
                bytesRead += bytes;
            }
        }

        async Task<bool> VerifyPartAsync(string part)
        {
            var isGrowing = filesByPart[part].Any(file => file.Final is not null);
            if (isGrowing)
            {
                return false;
            }

            // Reverse puts the small index first. If the index differs, the large file is not downloaded in every run.
            foreach (var (path, _) in filesByPart[part].Reverse())
            {
                if (!await shipper.ReadBackAsync(path, cancel))
                {
                    return false;
                }
            }

            return true;
        }
    }
}
