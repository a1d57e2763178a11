using Strongroom.Audit.Reading;
using Strongroom.Audit.Records;

namespace Strongroom.Evidence.Gathering;

/// <summary>
/// Extends the copy of a log backwards with segments from the archive. It leaves out a segment that does not lead to the next one, and
/// continues before that hole.
/// </summary>
/// <param name="since">The start of the period. Null: the beginning of the logs.</param>
internal sealed class LogBackfill(AuditArchive archive, DateTimeOffset? since)
{
    /// <summary>Events before the period show the ages of keys and the roles of users. They are added until a log has this size.</summary>
    public long MaxBytes { get; init; } = 8L << 30;

    public IEnumerable<string> Hsms => archive.Certificates.Keys;

    /// <summary>Why copies could not be fetched.</summary>
    public HashSet<string> Failures { get; } = archive.Unreachable is { } cause ? [cause] : [];

    /// <summary>Downloads the segments that the folder lacks from the archive, newest first.</summary>
    /// <param name="listedFrom">The oldest segment that the HSM itself has sent. Null if it has sent none.</param>
    /// <returns>Whether the folder now begins with a segment from the archive.</returns>
    public async Task<bool> FillAsync(string hsm, string folder, uint? listedFrom, CancellationToken cancel)
    {
        var older = archive.Segments.Where(copy => listedFrom is null || copy.Number < listedFrom);
        var copies = older.Where(copy => copy.Hsm == hsm).ToLookup(copy => copy.Number);
        if (copies.Count == 0 || !await AddCertificatesAsync(hsm, folder, cancel))
        {
            return false;
        }

        var files = LogFiles.Segments(folder).Where(file => new FileInfo(file.Path).Length > 0).ToDictionary(file => file.Number);
        var oldestInFolder = files.Keys.Append(uint.MaxValue).Min();
        var bytes = files.Values.Sum(file => new FileInfo(file.Path).Length);
        OpeningRecord? earliestOpening = null; // The first record of the oldest segment so far. The loop goes backwards.
        var newest = listedFrom ?? files.Keys.Concat(copies.Select(ofSegment => ofSegment.Key)).Max();
        for (var number = newest; number > 0; number--)
        {
            // Once the segments reach back to the period's start, stop at the size limit or at a missing segment.
            var coversPeriod = earliestOpening?.Time < since;
            if (number < oldestInFolder && coversPeriod && bytes >= MaxBytes)
            {
                break;
            }

            var (opening, added) = await FetchFullestCopyAsync(
                folder,
                files.GetValueOrDefault(number),
                copies[number],
                scan => FitsBefore(scan, earliestOpening),
                cancel
            );
            if (opening is null && coversPeriod)
            {
                break;
            }

            earliestOpening = opening ?? earliestOpening;
            bytes += added;
        }

        return earliestOpening?.Segment < oldestInFolder;
    }

    // Puts the fullest copy of a segment into the folder. An export can have only the beginning of its last segment.
    private async Task<(OpeningRecord? Opening, long AddedBytes)> FetchFullestCopyAsync(
        string folder,
        SegmentFile? file,
        IEnumerable<SegmentCopy> copies,
        Func<SegmentScan, bool> fits,
        CancellationToken cancel
    )
    {
        var best = file is null ? new SegmentScan() : SegmentScan.Of(LogFiles.Open(file));
        var draft = Path.Combine(folder, "download");
        var added = 0L;
        foreach (var copy in copies.TakeWhile(_ => !best.IsClosed)) // Stops as soon as the loop has a complete segment.
        {
            await TryFetchAsync(draft, to => copy.CopyAsync(to, long.MaxValue, cancel));
            var scan = SegmentScan.Of(SegmentReader.Open(draft));
            if (scan.Records > best.Records && fits(scan))
            {
                best = scan;
                added = new FileInfo(draft).Length;
                ReplaceSegment(folder, copy.Number, draft);
            }

            File.Delete(draft);
        }

        return (best.Opening, added);
    }

    private static void ReplaceSegment(string folder, uint number, string draft)
    {
        using var file = File.OpenRead(draft);
        var isCompressed = file.ReadByte() != RecordLayout.Magic[0];
        var otherForm = Path.Combine(folder, LogFiles.NameOf(number, !isCompressed));
        File.Delete(otherForm); // A segment is stored either compressed or plain.
        File.Move(draft, Path.Combine(folder, LogFiles.NameOf(number, isCompressed)), overwrite: true);
    }

    // Downloads the HSM's certificates unless the folder has them. Returns false if they are unavailable.
    private async Task<bool> AddCertificatesAsync(string hsm, string folder, CancellationToken cancel)
    {
        var path = Path.Combine(folder, LogFiles.Certificates);
        return File.Exists(path) || (archive.Certificates.TryGetValue(hsm, out var download) && await TryFetchAsync(path, to => download(to, cancel)));
    }

    private async Task<bool> TryFetchAsync(string path, Func<FileStream, Task> fetch)
    {
        await using var file = File.Create(path);
        try
        {
            await fetch(file);
            return file.Length > 0;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            Failures.Add($"A copy of an audit log can't be read: {failed.Message}");
            return false;
        }
    }

    // Whether a segment may precede `next`. It may if its hash chain continues there.
    // If segments are missing between the two, it only must be undamaged, because verifiers stop at damage.
    private static bool FitsBefore(SegmentScan scan, OpeningRecord? next)
    {
        if (next is null || scan.Chain == next.Before)
        {
            return true;
        }

        var areSegmentsMissing = scan.Opening is { } opening && opening.Segment + 1 < next.Segment;
        return areSegmentsMissing && !scan.IsBroken;
    }
}
