namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>
/// Copies a cluster's logs from a former repository, and encrypts them with the present region key. Both can be the same place. It deletes nothing, and a
/// piece's name determines its content. So it can be repeated, and all machines can run it while they send new records.
/// </summary>
internal sealed class LogTransfer(LogRepository former, LogRepository present)
{
    /// <summary>Returns the sources in the former repositories that answer.</summary>
    public static async Task<List<string>> ListFormerSourcesAsync(LogRepository repository, CancellationToken cancel)
    {
        List<string> sources = [];
        foreach (var files in repository.Former)
        {
            try
            {
                sources.AddRange(await repository.OpenFormer(files).ListSourcesAsync(cancel));
            }
            catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or RefusalException)
            {
                // A failing former repository must not delay new records. The transfer reports the failure.
            }
        }

        return sources;
    }

    /// <exception cref="IOException">Some logs were not copied.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        await former.ReadClockAsync(cancel); // Fails if the folder is only an empty mount point.
        var sources = await former.ListSourcesAsync(cancel);
        string? conflict = null;

        // Copy each log's newest branch first. Otherwise the log's machine could find and continue an older branch.
        var newestFirst = sources.Select(LogBranch.Parse).OrderByDescending(branch => branch.Number);
        foreach (var branches in newestFirst.GroupBy(branch => branch.Log))
        {
            var listed = await present.ListSourcesAsync(cancel);
            var newestInPresent = LogBranch.Newest(branches.Key, listed);
            var formerHasNewerBranch = newestInPresent.Number < branches.First().Number;
            if (listed.Contains(newestInPresent.Source) && formerHasNewerBranch)
            {
                conflict = newestInPresent.Source;
                continue;
            }

            foreach (var branch in branches)
            {
                await present.AddFolderAsync([branch.Source], isListed: listed.Contains(branch.Source), cancel);
                await CopySourceAsync(branch.Source, cancel);
            }
        }

        if (conflict is not null)
        {
            throw new IOException(
                $"{conflict} can have different records in the two repositories, because its disk once went back. Keep {former.Record.Store} and its key."
            );
        }
    }

    private async Task CopySourceAsync(string source, CancellationToken cancel)
    {
        var (pieces, growing) = await former.ListFilesAsync(source, cancel);
        var alreadyCopied = await present.ListFilesAsync(source, cancel);
        await CopyPiecesAsync(source, pieces, alreadyCopied.Pieces, cancel);

        var finished = (await present.ListFilesAsync(source, cancel)).Pieces.ToLookup(piece => piece.File);
        bool IsWhole(string file) => LogPiece.FindCompleteChain(finished[file]) is not null;
        var unfinished = growing.Where(file => !IsWhole(file) && !IsWhole($"{file}.gz"));
        foreach (var name in unfinished.Order(StringComparer.Ordinal))
        {
            await present.AddFolderAsync([source, name], isListed: alreadyCopied.Growing.Contains(name), cancel);
            await CopyPiecesAsync(source, await former.ListPiecesAsync(source, name, cancel), await present.ListPiecesAsync(source, name, cancel), cancel);
        }
    }

    private async Task CopyPiecesAsync(string source, List<LogPiece> pieces, List<LogPiece> alreadyCopied, CancellationToken cancel)
    {
        var copiedNames = alreadyCopied.Select(piece => piece.Name).ToHashSet();

        // Sorting by name copies a part's file of events before its file of marks (signed checkpoints).
        foreach (var piece in pieces.OrderBy(next => next.File, StringComparer.Ordinal).ThenBy(next => next.Offset))
        {
            var hasIntactCopy = copiedNames.Contains(piece.Name) && await present.TryGetAsync(source, piece, cancel) is not null;
            if (hasIntactCopy)
            {
                continue;
            }

            // Skip a damaged original, so that the others are still copied. Readers report the gap.
            if (await former.TryGetAsync(source, piece, cancel) is { } content)
            {
                await present.PutAsync(source, piece, content, cancel);
                await present.GetAsync(source, piece, cancel); // Throws unless the copy is readable.
            }
        }
    }
}
