using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail;

/// <summary>Keeps copies of other machines' logs, from the store for backups. It downloads only what is new.</summary>
internal sealed class LogFetcher(LogStore store, string copies)
{
    /// <exception cref="IOException">The store or this machine's disk has failed. The copy is then older, but whole.</exception>
    public async Task FetchAsync(string source, CancellationToken cancel)
    {
        Directory.CreateDirectory(copies, PrivateFile.OwnerOnlyDirectory);
        var folder = Directory.CreateDirectory(Path.Combine(copies, source), PrivateFile.OwnerOnlyDirectory).FullName;
        using var turn = await Task.Run(() => FileLock.Take(folder + ".lock"), cancel);
        for (var attempts = 5; ; attempts--)
        {
            try
            {
                await CopyAsync(source, folder, cancel);
                DeleteEarlierForms(folder);
                return;
            }
            catch (FileNotFoundException) when (attempts > 1)
            {
                // The writer has replaced a file meanwhile.
            }
        }
    }

    /// <summary>Deletes the parts of the copied logs of calls whose retention has ended. Deletions in the store never reach a copy.</summary>
    public static void Expire(string copies, Func<DateTimeOffset, bool> isExpired)
    {
        foreach (var folder in Directory.Exists(copies) ? Directory.GetDirectories(copies) : [])
        {
            using var turn = FileLock.Take(folder + ".lock");
            new TrailKeeping(folder, isExpired, _ => { }).Expire();
        }
    }

    // A form that does not match the marks must not cost a good copy.
    private static void DeleteEarlierForms(string folder)
    {
        foreach (var file in Directory.GetFiles(folder).Order(StringComparer.Ordinal).Where(File.Exists))
        {
            if (LogPiece.LaterForms(Path.GetFileName(file)).Select(name => Path.Combine(folder, name)).LastOrDefault(File.Exists) is { } later)
            {
                File.Delete(TrailPart.Parse(later) is { } part && !TrailVerifier.IsWhole(part) ? later : file);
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

    private async Task CopyAsync(string source, string folder, CancellationToken cancel)
    {
        var (pieces, growing) = await store.ListFilesAsync(source, cancel);
        var whole = pieces.GroupBy(piece => piece.File, (_, same) => Whole(same)).OfType<LogPiece[]>().ToDictionary(chain => chain[0].File);
        var expired = TrailPart.In(folder).TakeWhile(part => part.Form == PartForm.Gone).LastOrDefault()?.Name ?? "";
        bool IsNeeded(string name) =>
            string.CompareOrdinal(LogPiece.StemOf(name), expired) > 0
            && !LogPiece.LaterForms(name).Any(later => whole.ContainsKey(later) || File.Exists(Path.Combine(folder, later)));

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
            var path = Path.Combine(folder, name);
            if (open.TryGetValue(name, out var added) || (IsMarks(name) && File.Exists(path)))
            {
                await AppendAsync(source, path, added ?? [.. whole[name]], cancel);
            }
            else if (!File.Exists(path))
            {
                File.Delete(path + ".draft");
                await AppendAsync(source, path + ".draft", whole[name], cancel);
                DurableFile.Rename(path + ".draft", path);
            }
        }
    }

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
            var known = (int)(RandomAccess.GetLength(file.SafeFileHandle) - piece.Offset);
            await RandomAccess.WriteAsync(file.SafeFileHandle, (await store.GetAsync(source, piece, cancel)).AsMemory(known), piece.Offset + known, cancel);
        }

        DiskSync.File(file.SafeFileHandle, path);
    }
}
