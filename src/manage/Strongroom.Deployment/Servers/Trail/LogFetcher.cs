using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Servers.Trail;

/// <summary>Keeps copies of other machines' logs, from the store for backups. It downloads only what is new.</summary>
internal sealed class LogFetcher(LogStore store, string copies)
{
    /// <exception cref="IOException">The store or this machine's disk has failed. The copy is then older, but whole.</exception>
    public async Task FetchAsync(string source, CancellationToken cancel)
    {
        var copy = LogCopy.Create(copies, source);
        using var turn = await Task.Run(copy.TakeTurn, cancel);
        for (var attempts = 5; ; attempts--)
        {
            try
            {
                await CopyAsync(source, copy, cancel);
                copy.DeleteEarlierForms();
                return;
            }
            catch (FileNotFoundException) when (attempts > 1)
            {
                // The writer has replaced a file meanwhile.
            }
        }
    }

    private static bool IsMarks(string name) => name.EndsWith(".marks", StringComparison.Ordinal);

    // Returns the pieces of a file that never changes, if all of them have arrived.
    private static LogPiece[]? Whole(IEnumerable<LogPiece> pieces) =>
        pieces
            .OrderByDescending(piece => piece.Total)
            .GroupBy(piece => piece.Total, (_, same) => LogPiece.From(0, same).ToArray())
            .FirstOrDefault(chain => chain is [.., var last] && last.Offset + last.Length == last.Total);

    private async Task CopyAsync(string source, LogCopy copy, CancellationToken cancel)
    {
        var (pieces, growing) = await store.ListFilesAsync(source, cancel);
        var whole = pieces.GroupBy(piece => piece.File, (_, same) => Whole(same)).OfType<LogPiece[]>().ToDictionary(chain => chain[0].File);
        var expired = copy.FindLastExpired();
        bool IsNeeded(string name) =>
            string.CompareOrdinal(LogPiece.StemOf(name), expired) > 0 && !LogPiece.LaterForms(name).Any(later => whole.ContainsKey(later) || copy.Has(later));

        // Marks are listed first and written last, so that a reader never finds a mark without its lines.
        Dictionary<string, List<LogPiece>> open = [];
        foreach (var name in growing.Except(whole.Keys).Where(IsNeeded).OrderByDescending(IsMarks))
        {
            open[name] = await store.ListPiecesAsync(source, name, cancel);
        }

        var arrived = (await store.ListFilesAsync(source, cancel)).Pieces.Except(pieces).Select(piece => LogPiece.StemOf(piece.File));
        if (arrived.Intersect(open.Keys.Select(LogPiece.StemOf)).FirstOrDefault() is { } finished)
        {
            throw new FileNotFoundException($"{source}/{finished} was replaced in the store while it was listed. Try again.");
        }

        foreach (var name in whole.Keys.Where(IsNeeded).Concat(open.Keys).OrderBy(IsMarks).ThenBy(name => name, StringComparer.Ordinal).ToArray())
        {
            if (open.TryGetValue(name, out var added) || (IsMarks(name) && copy.Has(name)))
            {
                await copy.AppendAsync(name, added ?? [.. whole[name]], DownloadAsync, cancel);
            }
            else if (!copy.Has(name))
            {
                await copy.AddAsync(name, whole[name], DownloadAsync, cancel);
            }
        }

        Task<byte[]> DownloadAsync(LogPiece piece) => store.GetAsync(source, piece, cancel);
    }
}
