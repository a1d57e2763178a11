namespace Strongroom.Deployment.Trail;

/// <summary>Keeps copies of other machines' logs, from the store for backups. It downloads only what is new.</summary>
internal sealed class LogFetcher(LogStore store, string copies)
{
    /// <exception cref="IOException">The store or this machine's disk has failed. The copy is then older, but whole.</exception>
    public async Task FetchAsync(string source, CancellationToken cancel)
    {
        Directory.CreateDirectory(copies, PrivateFile.OwnerOnlyDirectory);
        var folder = Directory.CreateDirectory(Path.Combine(copies, source), PrivateFile.OwnerOnlyDirectory).FullName;
        using var turn = await Task.Run(() => FileLock.Take(folder + ".lock"), cancel);
        var stored = (await store.ListPiecesAsync(source, cancel)).ToLookup(piece => piece.File);
        var whole = stored.Select(Whole).OfType<LogPiece[]>().ToDictionary(pieces => pieces[0].File);
        var forms = whole.Keys.Where(name => name.EndsWith(".gz", StringComparison.Ordinal)).ToLookup(Stem);
        bool IsReplaced(string name) => forms[Stem(name)].Any(later => LogPiece.Replaces(later, name));

        // Marks are last, so that a reader never finds a mark without its lines.
        foreach (
            var file in stored
                .Where(file => !IsReplaced(file.Key))
                .OrderBy(file => file.Key.EndsWith(".marks", StringComparison.Ordinal))
                .ThenBy(file => file.Key, StringComparer.Ordinal)
        )
        {
            var path = Path.Combine(folder, file.Key);
            if (!whole.TryGetValue(file.Key, out var pieces))
            {
                await AppendAsync(source, path, file.Where(piece => piece.Total == 0), cancel);
            }
            else if (!File.Exists(path))
            {
                File.Delete(path + ".draft");
                await AppendAsync(source, path + ".draft", pieces, cancel);
                DurableFile.Rename(path + ".draft", path);
            }
        }

        // The writer deletes files from the store when their retention ends. An empty listing may be a store that was replaced.
        var oldest = stored.Select(file => file.Key).Where(name => char.IsAsciiDigit(name[0])).Min(StringComparer.Ordinal) ?? "";
        foreach (var path in Directory.GetFiles(folder).Where(path => Path.GetFileName(path) is var name && (IsReplaced(name) || IsExpired(name))))
        {
            File.Delete(path);
        }

        bool IsExpired(string name) => char.IsAsciiDigit(name[0]) && !stored.Contains(name) && string.CompareOrdinal(Stem(name), Stem(oldest)) <= 0;
    }

    private static string Stem(string name) => string.Join('.', name.Split('.').Take(2));

    // Returns the pieces of a file that never changes, if all of them have arrived.
    private static LogPiece[]? Whole(IEnumerable<LogPiece> pieces) =>
        pieces
            .Where(piece => piece.Total > 0 || piece.Length == 0)
            .GroupBy(piece => piece.Total, (_, same) => LogPiece.From(0, same).ToArray())
            .FirstOrDefault(chain => chain is [.., var last] && last.Offset + last.Length == last.Total);

    private async Task AppendAsync(string source, string path, IEnumerable<LogPiece> pieces, CancellationToken cancel)
    {
        if (LogPiece.From(File.Exists(path) ? new FileInfo(path).Length : 0, pieces).ToArray() is not [_, ..] missing)
        {
            return;
        }

        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite | FileShare.Delete,
            UnixCreateMode = PrivateFile.OwnerOnly,
        };
        await using var file = new FileStream(path, options);
        foreach (var piece in missing)
        {
            await RandomAccess.WriteAsync(file.SafeFileHandle, await store.GetAsync(source, piece, cancel), piece.Offset, cancel);
        }

        DiskSync.File(file.SafeFileHandle, path);
    }
}
