using Strongroom.Audit.Verification;

namespace Strongroom.Audit.Reading;

/// <summary>Reads one copy of a segment as far as its hash chain is valid. It checks no signatures.</summary>
public sealed class SegmentScan
{
    private readonly SegmentEntries _entries = new();

    /// <summary>Null until a valid opening record was read.</summary>
    public OpeningRecord? Opening => _entries.Opening;

    /// <summary>The value of the hash chain after the last valid record.</summary>
    public AuditDigest Chain { get; private set; }

    /// <summary>The number of valid records.</summary>
    public long Records { get; private set; }

    /// <summary>Whether the closing record was read. A segment has none while it is written, and after a crash.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Whether other bytes follow the last valid record.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>Reads a whole segment, and disposes the reader.</summary>
    public static SegmentScan Of(SegmentReader reader)
    {
        using (reader)
        {
            var scan = new SegmentScan();
            _ = scan.Read(reader).LastOrDefault(); // Reading sets the properties.
            return scan;
        }
    }

    /// <summary>Reads only the first record. Returns null if it is not a valid opening record.</summary>
    public static OpeningRecord? ReadOpening(SegmentReader reader)
    {
        var scan = new SegmentScan();
        return scan.TryNext(reader, out _) ? scan.Opening : null;
    }

    public IEnumerable<AuditEntry> Read(SegmentReader reader)
    {
        while (TryNext(reader, out var entry))
        {
            if (entry is not null)
            {
                yield return entry;
            }
        }
    }

    // Returns false at the end, or at an invalid record. The entry is null unless the record is an event.
    private bool TryNext(SegmentReader reader, out AuditEntry? entry)
    {
        entry = null;
        var step = reader.Next();
        IsBroken = step != SegmentStep.End; // Reset below if the record is valid.
        if (step != SegmentStep.Record)
        {
            return false;
        }

        try
        {
            var record = RecordReader.Read(reader.Record);
            var before = record is OpeningRecord opening ? opening.Before : Chain;
            if (!RecordChain.TryExtend(before, reader.Record, out var chain))
            {
                return false;
            }

            entry = _entries.AddRecord(record);
            Chain = chain;
            IsClosed = record is ClosingRecord;
            IsBroken = false;
            Records++;
            return true;
        }
        catch (AuditFormatException)
        {
            return false;
        }
    }
}
