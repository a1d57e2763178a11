using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail;

/// <summary>Sends what is new in one log's files to the store for backups. After a failure, use a new object, which asks the store what it has.</summary>
internal sealed class LogShipper(LogStore store, string log)
{
    // The branch that this disk continues. The first run chooses it.
    private string _source = "";

    // The pieces of each finished file.
    private Dictionary<string, List<LogPiece>>? _finished;

    // The bytes of each growing file that the store has; null until they are needed.
    private Dictionary<string, long?> _growing = [];

    // The store's credentials may not delete.
    private bool _canDelete = true;

    public LogStore Store => store;

    /// <param name="files">In the order in which a reader needs them. A file that can grow has the length up to which it is final.</param>
    /// <param name="isExpired">Whether a file of this time, which the machine no longer has, can go.</param>
    public async Task RunAsync(IReadOnlyList<(string Path, long? Final)> files, Func<DateTimeOffset, bool> isExpired, CancellationToken cancel)
    {
        if (_finished is null)
        {
            _source = (await LogBranch.ChooseAsync(store, log, files.Select(file => file.Path), cancel)).Source;
            await store.AddFolderAsync([_source], (await store.ListSourcesAsync(cancel)).Contains(_source), cancel);
            var (pieces, growing) = await store.ListFilesAsync(_source, cancel);
            (_finished, _growing) = (
                pieces.GroupBy(piece => piece.File).ToDictionary(same => same.Key, same => same.ToList()),
                growing.ToDictionary(name => name, _ => (long?)null)
            );
        }

        foreach (var (path, final) in files)
        {
            await (final is { } end ? SendGrowingAsync(path, end, cancel) : SendFinishedAsync(path, cancel));
        }

        try
        {
            await (
                _canDelete ? DeleteAsync(files.ToDictionary(file => Path.GetFileName(file.Path), file => file.Final), isExpired, cancel) : Task.CompletedTask
            );
        }
        catch (DeletionRefusedException)
        {
            _canDelete = false;
        }
    }

    private async Task SendFinishedAsync(string path, CancellationToken cancel)
    {
        var (name, total) = (Path.GetFileName(path), LocalLogs.CountWritten(path));
        var pieces = _finished!.GetValueOrDefault(name) ?? [];
        var sent = LogPiece.EndOf(pieces.Where(piece => piece.Total == total));
        if (!(sent >= total))
        {
            pieces.AddRange(await PutAsync(path, sent ?? 0, total, total, cancel));
            _finished![name] = pieces;
        }
    }

    private async Task SendGrowingAsync(string path, long final, CancellationToken cancel)
    {
        var name = Path.GetFileName(path);
        if (final > 0 && _growing.GetValueOrDefault(name) is null)
        {
            await store.AddFolderAsync([_source, name], _growing.ContainsKey(name), cancel);
            _growing[name] = LogPiece.EndOf(await store.ListPiecesAsync(_source, name, cancel)) ?? 0;
        }

        if (_growing.GetValueOrDefault(name) is not { } sent)
        {
            return;
        }

        var end = Math.Min(final, LocalLogs.CountWritten(path));
        if (sent < end)
        {
            await PutAsync(path, sent, end, total: 0, cancel);
            _growing[name] = end;
        }
    }

    private async Task<List<LogPiece>> PutAsync(string path, long start, long end, long total, CancellationToken cancel)
    {
        List<LogPiece> pieces = [];
        await using var file = LocalLogs.OpenAt(path, start);
        do
        {
            pieces.Add(
                new(Path.GetFileName(path), file.Position, (int)Math.Min(LogPiece.MaxLength, end - file.Position), total) { Written = DateTimeOffset.UtcNow }
            );
            var content = new byte[pieces[^1].Length];
            await file.ReadExactlyAsync(content, cancel);
            await store.PutAsync(_source, pieces[^1], content, cancel);
        } while (file.Position < end);
        return pieces;
    }

    private async Task DeleteAsync(Dictionary<string, long?> present, Func<DateTimeOffset, bool> isExpired, CancellationToken cancel)
    {
        bool IsReplaced(string name) => LogPiece.LaterForms(name).Any(present.ContainsKey);

        // All files of a part expire together, although they were stored at different times.
        bool IsExpired(string name, DateTimeOffset? written) =>
            !present.ContainsKey(name) && (TrailPart.Parse($"{LogPiece.StemOf(name)}.marks")?.EndOfDay ?? written) is { } time && isExpired(time);

        foreach (var (name, pieces) in _finished!.Where(file => IsReplaced(file.Key) || IsExpired(file.Key, file.Value.Max(piece => piece.Written))).ToArray())
        {
            foreach (var piece in pieces)
            {
                await store.DeleteAsync(_source, piece, cancel);
            }

            _finished!.Remove(name);
        }

        foreach (var name in _growing.Keys.Where(name => IsReplaced(name) || present.GetValueOrDefault(name, 0) is null || IsExpired(name, null)).ToArray())
        {
            await store.DeleteFolderAsync(_source, name, cancel);
            _growing.Remove(name);
        }
    }
}
