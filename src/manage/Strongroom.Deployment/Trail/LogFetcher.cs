using Strongroom.Trail;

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

        // A form that does not match the marks must not cost a good copy.
        var present = Directory.GetFiles(folder).Select(path => Path.GetFileName(path)).ToHashSet();
        foreach (var name in present.Order(StringComparer.Ordinal).Where(name => File.Exists(Path.Combine(folder, name))))
        {
            if (LogPiece.LaterForms(name).LastOrDefault(present.Contains) is { } later && Path.Combine(folder, later) is var path && File.Exists(path))
            {
                File.Delete(TrailPart.Parse(path) is { } part && !TrailVerifier.IsWhole(part) ? path : Path.Combine(folder, name));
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

    private static bool IsMarks(string name) => name.EndsWith(".marks", StringComparison.Ordinal);

    // Returns the pieces of a file that never changes, if all of them have arrived.
    private static LogPiece[]? Whole(IEnumerable<LogPiece> pieces) =>
        pieces
            .OrderByDescending(piece => piece.Total)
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
            var known = (int)(RandomAccess.GetLength(file.SafeFileHandle) - piece.Offset);
            await RandomAccess.WriteAsync(file.SafeFileHandle, (await store.GetAsync(source, piece, cancel)).AsMemory(known), piece.Offset + known, cancel);
        }

        DiskSync.File(file.SafeFileHandle, path);
    }
}
