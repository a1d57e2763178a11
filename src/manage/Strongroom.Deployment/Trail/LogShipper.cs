using Strongroom.Deployment.Backups.Stores;

namespace Strongroom.Deployment.Trail;

/// <summary>Sends what is new in one log's files to the store for backups. After a failure, use a new object, which asks the store what it has.</summary>
internal sealed class LogShipper(LogStore store, string source)
{
    private Dictionary<string, List<LogPiece>>? _stored;

    // The store's credentials may not delete. Then its own rules must.
    private bool _canDelete = true;

    public LogStore Store => store;

    /// <param name="files">In the order in which a reader needs them. A file that can grow has the length up to which it is final.</param>
    /// <param name="isExpired">Whether a file that was stored at this time, and that the machine no longer has, can go.</param>
    public async Task RunAsync(IReadOnlyList<(string Path, long? Final)> files, Func<DateTimeOffset, bool> isExpired, CancellationToken cancel)
    {
        if (_stored is null)
        {
            await store.AddSourceAsync(source, cancel);
            _stored = (await store.ListPiecesAsync(source, cancel)).GroupBy(piece => piece.File).ToDictionary(same => same.Key, same => same.ToList());
        }

        foreach (var (path, final) in files)
        {
            await SendAsync(path, final, cancel);
        }

        var present = files.Select(file => Path.GetFileName(file.Path)).ToHashSet();
        foreach (var (name, pieces) in _stored.Where(file => _canDelete && !present.Contains(file.Key)).ToArray())
        {
            if (present.Any(other => LogPiece.Replaces(other, name)) || pieces.TrueForAll(piece => isExpired(piece.Written)))
            {
                await DeleteAsync(name, pieces, cancel);
            }
        }
    }

    private async Task SendAsync(string path, long? final, CancellationToken cancel)
    {
        var name = Path.GetFileName(path);
        var (pieces, total) = (_stored!.GetValueOrDefault(name) ?? [], final is null ? new FileInfo(path).Length : 0);
        var sent = LogPiece.From(0, pieces.Where(piece => piece.Total == total)).LastOrDefault() is { } last ? last.Offset + last.Length : -1;
        if (sent >= (final ?? total) || final == 0)
        {
            return;
        }

        await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var end = Math.Min(final ?? total, file.Length);
        file.Position = Math.Max(0, sent);
        for (var isEmpty = end == 0 && final is null; file.Position < end || isEmpty; isEmpty = false)
        {
            var piece = new LogPiece(name, file.Position, (int)Math.Min(LogPiece.MaxLength, end - file.Position), total) { Written = DateTimeOffset.UtcNow };
            var content = new byte[piece.Length];
            await file.ReadExactlyAsync(content, cancel);
            await store.PutAsync(source, piece, content, cancel);
            pieces.Add(piece);
            _stored![name] = pieces;
        }
    }

    private async Task DeleteAsync(string name, List<LogPiece> pieces, CancellationToken cancel)
    {
        try
        {
            foreach (var piece in pieces)
            {
                await store.DeleteAsync(source, piece, cancel);
            }

            _stored!.Remove(name);
        }
        catch (DeletionRefusedException)
        {
            _canDelete = false;
        }
    }
}
