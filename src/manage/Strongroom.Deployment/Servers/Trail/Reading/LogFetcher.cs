using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Copies a log from the backup repository to this machine. It downloads only what is new.</summary>
internal sealed class LogFetcher(LogRepository store, string copies)
{
    /// <summary>Whether to copy only growing parts, and complete them later. Their many pieces are slow to read.</summary>
    public bool IsCache { get; init; }

    /// <returns>The listing that the copy now agrees with.</returns>
    /// <exception cref="IOException">The store or this machine's disk has failed. The copy is then older, but whole.</exception>
    public async Task<ArchivedLog> FetchAsync(string source, CancellationToken cancel)
    {
        var copy = LogCopy.Create(copies, source);
        using var heldLock = await Task.Run(copy.TakeLock, cancel);
        for (var attemptsLeft = 5; ; attemptsLeft--)
        {
            try
            {
                var stored = await ArchivedLog.ListAsync(store, source, cancel);
                await CopyAsync(source, stored, copy, cancel);
                copy.DeleteDuplicateForms();
                return stored;
            }
            catch (FileNotFoundException) when (attemptsLeft > 1)
            {
                // The writer has replaced a file meanwhile, so list again.
            }
        }
    }

    private static bool IsMarks(string name) => name.EndsWith(".marks", StringComparison.Ordinal);

    private string[] ChooseFiles(ArchivedLog stored, LogCopy copy)
    {
        var lastExpiredPart = copy.FindLastExpired();
        bool IsThinned(string part) => stored.Finished.ContainsKey($"{part}.changes.gz");
        var growingParts = stored.Growing.Select(LogPiece.PartNameOf).Where(part => !IsThinned(part));
        var partsToCache = growingParts.Concat(copy.ListUnthinnedParts()).ToHashSet();
        return [.. stored.Finished.Keys.Concat(stored.Growing).Where(IsNeeded)];

        bool IsNeeded(string name)
        {
            if (LogPiece.IsCertificate(name) || (IsMarks(name) && copy.Has(name)))
            {
                return true;
            }

            var part = LogPiece.PartNameOf(name);
            var isExpired = string.CompareOrdinal(part, lastExpiredPart) <= 0;
            if (isExpired || (IsCache && !partsToCache.Contains(part)))
            {
                return false;
            }

            // Skip a file if its part also exists as a complete compressed file.
            var compressedName = name.Contains(".changes.", StringComparison.Ordinal) ? $"{part}.jsonl.gz" : $"{name}.gz";
            return !stored.Finished.ContainsKey(compressedName) && !copy.Has(compressedName);
        }
    }

    private async Task CopyAsync(string source, ArchivedLog stored, LogCopy copy, CancellationToken cancel)
    {
        var needed = ChooseFiles(stored, copy);

        // List the files of marks first, and write them last. A reader then never finds a mark without its lines.
        Dictionary<string, List<LogPiece>> growingPieces = [];
        foreach (var name in needed.Intersect(stored.Growing).OrderByDescending(IsMarks))
        {
            growingPieces[name] = await store.ListPiecesAsync(source, name, cancel);
        }

        // List again to notice a file that was replaced meanwhile. Listings are large, so do it only if the log grew.
        var hasGrown = growingPieces.Any(file => LogPiece.FindContiguousLength(file.Value) > copy.LengthOf(file.Key));
        var relisted = hasGrown ? await ArchivedLog.ListAsync(store, source, cancel) : stored;
        var newlyFinished = relisted.Finished.Keys.Except(stored.Finished.Keys).Select(LogPiece.PartNameOf);
        var growingParts = growingPieces.Keys.Select(LogPiece.PartNameOf);
        if (newlyFinished.Intersect(growingParts).FirstOrDefault() is { } finished)
        {
            throw new FileNotFoundException($"{source}/{finished} was replaced in the repository while it was listed. Try again.");
        }

        foreach (var name in needed.OrderBy(IsMarks).ThenBy(name => name, StringComparer.Ordinal))
        {
            var growing = growingPieces.GetValueOrDefault(name); // Null for a finished file.
            if (growing is not null || (IsMarks(name) && copy.Has(name)))
            {
                await copy.AppendAsync(name, growing ?? [.. stored.Finished[name]], DownloadAsync, cancel);
            }
            else if (!copy.Has(name))
            {
                await copy.AddAsync(name, stored.Finished[name], DownloadAsync, cancel);
            }
        }

        Task<byte[]> DownloadAsync(LogPiece piece) => store.GetAsync(source, piece, cancel);
    }
}
