using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>One listed source of the repository, whose oldest parts can be deleted. This needs no key.</summary>
internal sealed class ExpiringSource(LogRepository repository, string source, List<LogPiece> pieces, string[] growing)
{
    private readonly ILookup<string, LogPiece> _finished = pieces.ToLookup(piece => LogPiece.PartNameOf(piece.File));
    private readonly ILookup<string, string> _growing = growing.ToLookup(LogPiece.PartNameOf);
    private readonly string[] _parts = ListParts(pieces.Select(piece => piece.File).Concat(growing));

    /// <summary>The dates and sizes of the finished records.</summary>
    public (DateTimeOffset End, long Bytes)[] Sizes =>
        [.. pieces.Where(piece => LogPiece.HasAllRecords(piece.File)).Select(piece => (piece.Written, (long)piece.Length))];

    public static async Task<ExpiringSource> ListAsync(LogRepository repository, string source, CancellationToken cancel)
    {
        var (pieces, growing) = await repository.ListFilesAsync(source, cancel);
        return new(repository, source, pieces, growing);
    }

    /// <summary>Returns the expired parts, oldest first. Stops at the first part that must stay, so that the remaining
    /// log is contiguous. Empty if there is nothing to delete.</summary>
    /// <param name="isExpired">Gets a part's name, and a time after all its records.</param>
    public async Task<List<string>> FindExpiredAsync(Func<string, DateTimeOffset, bool> isExpired, CancellationToken cancel)
    {
        List<string> expired = [];
        foreach (var part in _parts)
        {
            if (!isExpired(part, await FindEndAsync(part, cancel)))
            {
                // DeleteAsync keeps the marks of the newest expired part, so there may be nothing else to delete.
                var areOnlyMarksLeft = expired is [var only] && FilesOf(only).All(name => name == MarksFileOf(only));
                return areOnlyMarksLeft ? [] : expired;
            }

            expired.Add(part);
        }

        return expired;
    }

    /// <summary>Deletes the expired parts. If later parts remain, it keeps the certificates and the marks of the
    /// newest expired part, which prove that the log was not cut off early.</summary>
    /// <param name="expired">A result of <see cref="FindExpiredAsync"/> that is not empty.</param>
    public async Task DeleteAsync(List<string> expired, CancellationToken cancel)
    {
        for (var index = 0; index < expired.Count; index++)
        {
            foreach (var name in FilesOf(expired[index]).Except([MarksFileOf(expired[index])]))
            {
                await DeleteFileAsync(name, cancel);
            }

            // Delete the marks one part late, so that those of the newest deleted part always remain.
            if (index > 0)
            {
                await DeleteFileAsync(MarksFileOf(expired[index - 1]), cancel);
            }
        }

        if (expired.Count == _parts.Length)
        {
            var certificates = pieces.Select(piece => piece.File).Where(LogPiece.IsCertificate).Distinct();
            foreach (var name in certificates.Append(MarksFileOf(expired[^1])))
            {
                await DeleteFileAsync(name, cancel);
            }

            await repository.DeleteSourceAsync(source, cancel);
        }
    }

    private static string[] ListParts(IEnumerable<string> files) =>
        [.. files.Where(name => !LogPiece.IsCertificate(name)).Select(LogPiece.PartNameOf).Distinct().Order(StringComparer.Ordinal)];

    private static string MarksFileOf(string part) => $"{part}.marks";

    // Returns a time after all records of a part. The day in the part's name comes from the machine's clock, and the
    // pieces' dates from the repository's. Either clock can be behind, so the latest time counts.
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

        var endOfNamedDay = TrailPart.Parse(MarksFileOf(part))?.EndOfDay ?? DateTimeOffset.UnixEpoch;
        return partPieces.Select(piece => piece.Written).Append(endOfNamedDay).Max();
    }

    private IEnumerable<string> FilesOf(string part) => _growing[part].Union(_finished[part].Select(one => one.File));

    private async Task DeleteFileAsync(string name, CancellationToken cancel)
    {
        if (_growing[LogPiece.PartNameOf(name)].Contains(name))
        {
            await repository.DeleteFolderAsync(source, name, cancel);
        }

        await repository.DeleteAsync(source, _finished[LogPiece.PartNameOf(name)].Where(piece => piece.File == name), cancel);
    }
}
