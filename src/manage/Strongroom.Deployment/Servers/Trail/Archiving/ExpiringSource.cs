using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>One listed source of the repository, whose oldest parts can be deleted. This needs no key.</summary>
internal sealed class ExpiringSource(LogRepository repository, string source, List<LogPiece> pieces, string[] growing)
{
    private readonly ILookup<string, LogPiece> _finished = pieces.ToLookup(piece => LogPiece.StemOf(piece.File));
    private readonly ILookup<string, string> _growing = growing.ToLookup(LogPiece.StemOf);
    private readonly string[] _parts =
    [
        .. pieces
            .Select(piece => piece.File)
            .Concat(growing)
            .Where(name => !LogPiece.IsCertificate(name))
            .Select(LogPiece.StemOf)
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>The dates and sizes of the finished records.</summary>
    public (DateTimeOffset End, long Bytes)[] Sizes =>
        [.. pieces.Where(piece => LogPiece.HasAllRecords(piece.File)).Select(piece => (piece.Written, (long)piece.Length))];

    public static async Task<ExpiringSource> ListAsync(LogRepository repository, string source, CancellationToken cancel)
    {
        var (pieces, growing) = await repository.ListFilesAsync(source, cancel);
        return new(repository, source, pieces, growing);
    }

    /// <summary>Returns the oldest parts, up to the first one that must stay. So no log gets a hole. Empty if there is nothing to delete.</summary>
    /// <param name="isOver">Gets a part's name, and a time after all its records.</param>
    public async Task<List<string>> FindExpiredAsync(Func<string, DateTimeOffset, bool> isOver, CancellationToken cancel)
    {
        List<string> expired = [];
        foreach (var part in _parts)
        {
            if (!isOver(part, await FindEndAsync(part, cancel)))
            {
                var isOnlyProof =
                    expired is [var only] && _finished[only].Select(piece => piece.File).Concat(_growing[only]).All(name => name == MarksOf(only));
                return isOnlyProof ? [] : expired;
            }

            expired.Add(part);
        }

        return expired;
    }

    /// <summary>While later parts stay, the certificates and the newest expired marks stay too. They prove that the log was not cut off early.</summary>
    /// <param name="expired">A result of <see cref="FindExpiredAsync"/> that is not empty.</param>
    public async Task DeleteAsync(List<string> expired, CancellationToken cancel)
    {
        for (var at = 0; at < expired.Count; at++)
        {
            await DeleteAllButMarksAsync(expired[at], cancel);
            if (at > 0)
            {
                await DeleteFileAsync(MarksOf(expired[at - 1]), cancel);
            }
        }

        if (expired.Count == _parts.Length)
        {
            foreach (var name in pieces.Select(piece => piece.File).Where(LogPiece.IsCertificate).Distinct().Append(MarksOf(expired[^1])))
            {
                await DeleteFileAsync(name, cancel);
            }

            await repository.DeleteSourceAsync(source, cancel);
        }
    }

    private static string MarksOf(string part) => $"{part}.marks";

    // The writer's clock has named a part of the trail, and the repository's clock has dated it. Either can have been behind.
    private async Task<DateTimeOffset> FindEndAsync(string part, CancellationToken cancel)
    {
        List<LogPiece> partPieces = [.. _finished[part]];
        foreach (var name in _growing[part])
        {
            partPieces.AddRange(await repository.ListPiecesAsync(source, name, cancel));
        }

        if (partPieces is [] && _parts.Length == 1)
        {
            return DateTimeOffset.MaxValue; // The first piece of a new log is on its way.
        }

        return partPieces.Select(piece => piece.Written).Append(TrailPart.Parse(MarksOf(part))?.EndOfDay ?? DateTimeOffset.UnixEpoch).Max();
    }

    private async Task DeleteAllButMarksAsync(string part, CancellationToken cancel)
    {
        foreach (var name in _growing[part].Union(_finished[part].Select(piece => piece.File)).Where(name => name != MarksOf(part)))
        {
            await DeleteFileAsync(name, cancel);
        }
    }

    private async Task DeleteFileAsync(string name, CancellationToken cancel)
    {
        if (_growing[LogPiece.StemOf(name)].Contains(name))
        {
            await repository.DeleteFolderAsync(source, name, cancel);
        }

        await repository.DeleteAsync(source, _finished[LogPiece.StemOf(name)].Where(piece => piece.File == name), cancel);
    }
}
