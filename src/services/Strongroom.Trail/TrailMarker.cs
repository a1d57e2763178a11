using System.Security.Cryptography;
using Strongroom.Audit;

namespace Strongroom.Trail;

/// <summary>
/// Marks the new lines of a log, and has the marks signed. Lines and mark are durable before an HSM gets the mark. So after a crash, the log has all that
/// the cluster knows of, and at most one mark waits for its signature. One loop uses this class.
/// </summary>
/// <param name="sign">Returns the signature of a mark; null if no HSM can sign now.</param>
public sealed class TrailMarker(TrailLog log, Func<TrailMark, CancellationToken, Task<MarkSignature?>> sign, TimeProvider time)
{
    // Each mark is a commit in the cluster's store. So only management events are marked at once.
    private static readonly TimeSpan MaxMarkDelay = TimeSpan.FromSeconds(15);

    // Parts before this one need no more marks. _read describes its lines that were read, and _marked those that are marked.
    private TrailPart? _part;
    private TrailMark? _read;
    private TrailMark? _marked;
    private long _markedAt = time.GetTimestamp();

    public required Func<(string Machine, string Server)> Writer { get; init; }

    /// <summary>Whether no mark waits for its signature.</summary>
    internal bool HasSignedAll { get; private set; }

    /// <summary>Called when somebody has deleted or shortened the newest part.</summary>
    public Action ReportTruncation { get; init; } = () => { };

    /// <summary>Marks and signs new lines. With <paramref name="isLast"/>, nothing is postponed.</summary>
    public async Task RunAsync(bool isLast, CancellationToken cancel)
    {
        if (log.IsDeleted)
        {
            ReportTruncation();
            log.BeginPart();
        }

        LogCountedRefusals(isLast);

        // Each round handles one part. The loop ends at the newest part, or when no HSM signs.
        while (_part is not null || TryResume())
        {
            // Look for the next part before reading this one: once the next exists, this one gets no more lines.
            var next = FindNextPart(_part!);
            if (!await TrySignAsync(cancel))
            {
                return;
            }

            var read = ScanUnlessDamaged();
            _read = read;
            var mustMarkNow = next is not null || isLast || read.Changes != _marked!.Changes;
            var isMarkDue = mustMarkNow || time.GetElapsedTime(_markedAt) >= MaxMarkDelay;
            if (read.Bytes > _marked!.Bytes && isMarkDue)
            {
                var (machine, server) = Writer();
                WriteMark(read with { Machine = machine, Server = server });
            }

            if (!await TrySignAsync(cancel) || next is null)
            {
                return;
            }

            SwitchToPart(next, read.Log);
            cancel.ThrowIfCancellationRequested();
        }
    }

    private void LogCountedRefusals(bool isLast)
    {
        try
        {
            log.Limits.TakeCounted(isLast).ForEach(refusal => log.Append(refusal, [refusal.Length]));
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            // These calls were refused anyway. The lines that the log has must still be signed.
        }
    }

    private TrailPart? FindNextPart(TrailPart part)
    {
        // A log can have many thousand parts, so the folder is listed only if the writer has left this part.
        return log.IsWriting(part) ? null : Array.Find(TrailPart.ListIn(log.Folder), IsLater);

        bool IsLater(TrailPart other) => (other.Day, other.Number).CompareTo((part.Day, part.Number)) > 0;
    }

    // Continues at the newest mark, or else begins at the first part. Returns false if the log has no parts.
    private bool TryResume()
    {
        var parts = TrailPart.ListIn(log.Folder);
        var newestFirst = parts.Reverse().Select(part => (part, Last: MarkFile.TryReadLast(part)));
        var (markedPart, last) = newestFirst.FirstOrDefault(entry => entry.Last is not null);
        if (last is not null)
        {
            _part = markedPart;
            _read = last.Mark;
            _marked = last.Mark;
            HasSignedAll = last.Signature is not null;
        }
        else if (parts is [var first, ..])
        {
            SwitchToPart(first, TrailLink.IdPrefix + RandomNumberGenerator.GetHexString(16, lowercase: true));
        }

        return _part is not null;
    }

    private void SwitchToPart(TrailPart part, string logId)
    {
        _part = part;
        HasSignedAll = true;
        _marked = new(logId, Machine: "", Server: "", part.Name, Bytes: 0, Calls: 0, Chain: "", Changes: "");
        _read = _marked;
    }

    // Skips a damaged part, because later calls must still be signed. The verification reports the damage.
    private TrailMark ScanUnlessDamaged()
    {
        try
        {
            return _part!.UseCurrentForm(ScanNewLines);
        }
        catch (InvalidDataException)
        {
            return _read!;
        }
    }

    // Returns _read, advanced over the lines that the part has gained since the last scan.
    private TrailMark ScanNewLines(TrailPart part)
    {
        if (part.Form is PartForm.Changes or PartForm.Gone)
        {
            return _read!;
        }

        var bytes = _read!.Bytes;
        var calls = _read.Calls;
        var changes = _read.Changes;
        var chain = new byte[64];

        using var content = part.Open(bytes);
        if (part.Form == PartForm.Plain && content.Length < bytes && log.IsWriting(part))
        {
            ReportTruncation();
            log.BeginPart(); // Somebody has truncated the file. Its marks remain as proof.
        }

        foreach (var line in TrailLines.Read(content))
        {
            bytes += line.Length + 1;
            calls += TrailLines.IsEvent(line.Span) ? 1 : 0;
            changes = TrailLines.IsChange(line.Span) ? TrailMark.AddChange(changes, line.Span) : changes;
            TrailLines.ChainValueOf(line.Span).CopyTo(chain);
        }

        return bytes == _read.Bytes ? _read : _read with { Bytes = bytes, Calls = calls, Chain = TrailLines.Decode(chain), Changes = changes };
    }

    private void WriteMark(TrailMark mark)
    {
        _part!.Sync();
        MarkFile.Append(_part, mark.Text);
        _marked = mark;
        HasSignedAll = false;
        _markedAt = time.GetTimestamp();
    }

    // Returns whether the newest mark is signed now.
    private async Task<bool> TrySignAsync(CancellationToken cancel)
    {
        if (!HasSignedAll && await sign(_marked!, cancel) is { } signature)
        {
            MarkFile.Append(_part!, signature.Text);
            HasSignedAll = true;
        }

        return HasSignedAll;
    }
}
