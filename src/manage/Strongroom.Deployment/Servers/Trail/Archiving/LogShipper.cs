using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>
/// Sends what is new in one log's files to the repository, and reads files back. It never replaces stored records by fewer or by other ones. After a
/// failure, use a new object, which asks the repository what it has.
/// </summary>
internal sealed class LogShipper(LogRepository repository, string log)
{
    // Local files that contradict the repository. They are neither sent nor compared again.
    private readonly HashSet<string> _differing = [];

    // The branch that this disk continues. The first run chooses it.
    private string _source = "";

    // The oldest part that the repository had at the first run. Empty if it had none.
    private string _oldestStoredPart = "";

    // The pieces of each finished file.
    private Dictionary<string, List<LogPiece>> _finished = [];

    // The bytes of each growing file that the repository has; null until they are needed.
    private Dictionary<string, long?> _growing = [];

    // False once the repository has refused a deletion.
    private bool _canDelete = true;

    /// <summary>Gets the name of each finished file that the repository lacks, before it is sent.</summary>
    public Action<string> OnMissingFile { get; init; } = _ => { };

    /// <param name="files">Sent in this order. Final is a growing file's stable length, and null if finished.</param>
    /// <param name="isExpired">Whether the repository may have deleted a file of this time because of its age.</param>
    public async Task RunAsync(IReadOnlyList<(string Path, long? Final)> files, Func<DateTimeOffset, bool> isExpired, CancellationToken cancel)
    {
        if (_source is "")
        {
            await LoadStoredStateAsync(files.Select(file => file.Path), cancel);
        }

        foreach (var (path, stableLength) in files.Where(file => NeedsSending(file.Path, isExpired)))
        {
            await (stableLength is { } end ? SendGrowingAsync(path, end, cancel) : SendFinishedAsync(path, cancel));
        }

        try
        {
            foreach (var (path, _) in files.Where(file => _canDelete && file.Final is null))
            {
                await DeleteGrowingFormAsync(path, cancel);
            }
        }
        catch (DeletionRefusedException)
        {
            _canDelete = false; // The pieces of the growing files then stay beside the finished files.
        }
    }

    /// <summary>Whether the repository returns the bytes of a finished file. A damaged piece is sent again.</summary>
    public async Task<bool> ReadBackAsync(string path, CancellationToken cancel)
    {
        var name = Path.GetFileName(path);
        if (_differing.Contains(name) || FindCompletePieces(name) is not { } pieces)
        {
            return false;
        }

        if (pieces[0].Total != LocalLogs.ReadLength(path))
        {
            _differing.Add(name);
            return false;
        }

        foreach (var piece in pieces)
        {
            var local = await LocalLogs.ReadPieceAsync(path, decompresses: false, piece, cancel);
            var stored = await repository.TryGetAsync(_source, piece, cancel);
            if (stored is null)
            {
                // Repair the damaged piece. Prefer its copy under a former key, which may differ from the local file.
                var original = await repository.TryGetWithAnyKeyAsync(_source, piece, cancel);
                await repository.PutAsync(_source, piece, original ?? local, cancel);
                stored = await repository.GetAsync(_source, piece, cancel);
            }

            if (!stored.AsSpan().SequenceEqual(local))
            {
                _differing.Add(name);
                return false;
            }
        }

        return true;
    }

    public bool Differs(string path) => _differing.Contains(Path.GetFileName(path));

    private static string UncompressedName(string name) => name.EndsWith(".gz", StringComparison.Ordinal) ? name[..^".gz".Length] : name;

    private LogPiece[]? FindCompletePieces(string name) => _finished.TryGetValue(name, out var pieces) ? LogPiece.FindCompleteChain(pieces) : null;

    private async Task LoadStoredStateAsync(IEnumerable<string> files, CancellationToken cancel)
    {
        _source = (await LogBranch.ChooseAsync(repository, log, files, cancel)).Source;
        var sources = await repository.ListSourcesAsync(cancel);
        await repository.AddFolderAsync([_source], isListed: sources.Contains(_source), cancel);
        var (pieces, growing) = await repository.ListFilesAsync(_source, cancel);
        _finished = pieces.GroupBy(piece => piece.File).ToDictionary(same => same.Key, same => same.ToList());
        _growing = growing.ToDictionary(name => name, _ => (long?)null);
        var partFiles = _finished.Keys.Concat(growing).Where(name => !LogPiece.IsCertificate(name));
        _oldestStoredPart = partFiles.Select(LogPiece.PartNameOf).Min(StringComparer.Ordinal) ?? "";
    }

    private bool NeedsSending(string path, Func<DateTimeOffset, bool> isExpired)
    {
        var name = Path.GetFileName(path);
        if (LogPiece.IsCertificate(name))
        {
            return true;
        }

        var part = LogPiece.PartNameOf(name);
        var fullForm = $"{part}.jsonl.gz";
        var isRedundant = name.Contains(".changes.", StringComparison.Ordinal) && FindCompletePieces(fullForm) is not null;
        if (isRedundant || _differing.Contains(fullForm) || FindCompletePieces(name) is not null)
        {
            return false;
        }

        // Another machine may have deleted an expired part from the repository. Don't send such a part again.
        var mayBeExpired = string.CompareOrdinal(part, _oldestStoredPart) <= 0 && !_growing.ContainsKey(UncompressedName(name));
        return !mayBeExpired || !isExpired(LocalLogs.EndOf(path));
    }

    private async Task SendFinishedAsync(string path, CancellationToken cancel)
    {
        var name = Path.GetFileName(path);
        var total = LocalLogs.ReadLength(path);
        var pieces = _finished.GetValueOrDefault(name) ?? [];

        // Ignore stored pieces that come from a version of this file with another length.
        long? sentBytes = LogPiece.FindContiguousLength(pieces.Where(piece => piece.Total == total));
        if (sentBytes >= total)
        {
            return;
        }

        OnMissingFile(name);
        if (await ContradictsStoredLinesAsync(path, cancel))
        {
            _differing.Add(name);
            return;
        }

        _finished[name] = [.. pieces, .. await UploadRangeAsync(path, start: sentBytes ?? 0, end: total, total, cancel)];
    }

    // Whether a compressed part of the trail differs from the lines that were sent while it grew. The servers could
    // have rewritten it. The lines form a hash chain, so comparing the last stored piece is enough.
    private async Task<bool> ContradictsStoredLinesAsync(string path, CancellationToken cancel)
    {
        var growing = UncompressedName(Path.GetFileName(path));
        if (TrailPart.Parse(path) is not { Form: PartForm.Compressed } part || !_growing.ContainsKey(growing))
        {
            return false;
        }

        if (!TrailVerifier.IsWhole(part))
        {
            return true;
        }

        var last = LogPiece.ChainFrom(0, await repository.ListPiecesAsync(_source, growing, cancel)).LastOrDefault();
        if (last is null || await repository.TryGetWithAnyKeyAsync(_source, last, cancel) is not { } stored)
        {
            return false;
        }

        var local = await LocalLogs.ReadPieceAsync(path, decompresses: true, last, cancel);
        return !stored.AsSpan().SequenceEqual(local);
    }

    private async Task SendGrowingAsync(string path, long stableLength, CancellationToken cancel)
    {
        var name = Path.GetFileName(path);
        var isSentLengthUnknown = _growing.GetValueOrDefault(name) is null;
        if (stableLength > 0 && isSentLengthUnknown)
        {
            await repository.AddFolderAsync([_source, name], isListed: _growing.ContainsKey(name), cancel);
            _growing[name] = LogPiece.FindContiguousLength(await repository.ListPiecesAsync(_source, name, cancel)) ?? 0;
        }

        if (_growing.GetValueOrDefault(name) is not { } sent)
        {
            return; // The file has no stable bytes yet.
        }

        var end = Math.Min(stableLength, LocalLogs.ReadLength(path));
        if (sent < end)
        {
            await UploadRangeAsync(path, sent, end, total: 0, cancel);
            _growing[name] = end;
        }
    }

    private async Task<List<LogPiece>> UploadRangeAsync(string path, long start, long end, long total, CancellationToken cancel)
    {
        List<LogPiece> pieces = [];
        await using var file = LocalLogs.OpenAt(path, start);
        do
        {
            var content = new byte[Math.Min(LogPiece.MaxLength, end - file.Position)];
            var piece = new LogPiece(Path.GetFileName(path), file.Position, content.Length, total);
            await file.ReadExactlyAsync(content, cancel);
            await repository.PutAsync(_source, piece, content, cancel);
            pieces.Add(piece);
        } while (file.Position < end);
        return pieces;
    }

    private async Task DeleteGrowingFormAsync(string finished, CancellationToken cancel)
    {
        var growing = UncompressedName(Path.GetFileName(finished));
        if (_growing.ContainsKey(growing) && await ReadBackAsync(finished, cancel))
        {
            await repository.DeleteFolderAsync(_source, growing, cancel);
            _growing.Remove(growing);
        }
    }
}
