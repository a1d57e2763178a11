using System.Globalization;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>
/// One copy of a log in the repository. A disk that went back writes other records at the same places. So its log goes into a new branch, named LOG.2
/// and so on, and the earlier branch stays as it is.
/// </summary>
internal readonly record struct LogBranch(string Log, int Number)
{
    /// <summary>The name of its folder.</summary>
    public string Source => Number == 1 ? Log : string.Create(CultureInfo.InvariantCulture, $"{Log}.{Number}");

    /// <summary>Parses a folder's name, LOG or LOG.NUMBER. Any other name is the first branch of a log.</summary>
    public static LogBranch Parse(string source)
    {
        if (source.Split('.') is not [var log, var suffix] || suffix.StartsWith('0'))
        {
            return new(source, 1);
        }

        var isBranch = ushort.TryParse(suffix, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 1;
        return isBranch ? new(log, number) : new(source, 1);
    }

    /// <summary>Returns the newest branch of a log, or its first one if it has none yet.</summary>
    public static LogBranch Newest(string log, IEnumerable<string> sources) =>
        sources.Select(Parse).Where(branch => branch.Log == log).Append(new(log, 1)).MaxBy(branch => branch.Number);

    /// <summary>Returns the branch that the files of a log continue.</summary>
    public static async Task<LogBranch> ChooseAsync(LogRepository repository, string log, IEnumerable<string> files, CancellationToken cancel)
    {
        var sources = await repository.ListSourcesAsync(cancel);
        var newest = Newest(log, sources);
        if (!sources.Contains(newest.Source))
        {
            // The log is not here yet. Continue the numbers of a former repository, whose branches will be copied here.
            newest = Newest(log, await LogTransfer.ListFormerSourcesAsync(repository, cancel));
        }

        var onDisk = files.Where(HasRecords).ToDictionary(file => Path.GetFileName(file));
        foreach (var piece in await newest.ListLastPiecesAsync(repository, cancel))
        {
            if (!await newest.MatchesDiskAsync(repository, piece, onDisk, cancel))
            {
                return new(log, newest.Number + 1);
            }
        }

        return newest;
    }

    private static bool HasRecords(string file) => Path.GetExtension(file) is not (".crt" or ".index");

    // Returns the last piece of each file of the newest part. A log is a hash chain, so if these pieces match the
    // local files, the whole branch does.
    private async Task<LogPiece[]> ListLastPiecesAsync(LogRepository repository, CancellationToken cancel)
    {
        var (pieces, growing) = await repository.ListFilesAsync(Source, cancel);
        foreach (var name in growing)
        {
            pieces.AddRange(await repository.ListPiecesAsync(Source, name, cancel));
        }

        var parts = pieces.Where(piece => HasRecords(piece.File)).GroupBy(piece => LogPiece.PartNameOf(piece.File));
        var newestPart = parts.MaxBy(part => part.Key, StringComparer.Ordinal);
        var files = newestPart?.GroupBy(piece => piece.File) ?? [];
        return [.. files.Select(file => file.MaxBy(piece => piece.Offset + piece.Length)!)];
    }

    private async Task<bool> MatchesDiskAsync(LogRepository repository, LogPiece piece, Dictionary<string, string> onDisk, CancellationToken cancel)
    {
        if ((onDisk.GetValueOrDefault(piece.File) ?? onDisk.GetValueOrDefault($"{piece.File}.gz")) is not { } path)
        {
            // The file is missing. That is expected if it expired or was reduced while the repository was unreachable.
            var isOlderThanDisk = onDisk.Keys.All(name => string.CompareOrdinal(name, piece.File) > 0);
            return isOlderThanDisk || LogPiece.LaterForms(piece.File).Any(onDisk.ContainsKey);
        }

        try
        {
            var stored = await repository.TryGetWithAnyKeyAsync(Source, piece, cancel);
            var local = await LocalLogs.ReadPieceAsync(path, decompresses: !onDisk.ContainsKey(piece.File), piece, cancel);
            return stored is not null && stored.AsSpan().SequenceEqual(local);
        }
        catch (Exception damaged) when (LogRepository.IsDamage(damaged.GetBaseException()))
        {
            return false; // Don't append to a damaged copy. Don't throw either, so that later records are still sent.
        }
    }
}
