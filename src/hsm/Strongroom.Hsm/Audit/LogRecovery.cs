using Strongroom.Audit;
using Strongroom.Audit.Records;

namespace Strongroom.Hsm.Audit;

// The state of the log when the HSM starts. The HSM reads the last segment and follows its hash chain as far as it is valid.
internal sealed record LogRecovery(
    uint Segment,
    uint Reboot,
    ulong FirstSequence,
    ulong Sequence,
    AuditDigest Chain,
    bool StoppedCleanly,
    uint TornBytes,
    Guid HostBoot,
    bool HasStoredHead
)
{
    /// <summary>There is no log.</summary>
    public static LogRecovery Nothing { get; } = new(0, 0, 1, 0, RecordLayout.Origin, StoppedCleanly: true, 0, Guid.Empty, HasStoredHead: false);

    /// <summary>Finds the end of the existing log, and whether it contains the head in the cluster's store.</summary>
    public static LogRecovery Read(string directory, AuditHead? storedHead)
    {
        var files = LogFiles.Segments(directory);
        var emptyAtEnd = files.Reverse().TakeWhile(file => new FileInfo(file.Path).Length == 0);
        foreach (var empty in emptyAtEnd)
        {
            File.Delete(empty.Path); // the space that was reserved for the next segment
        }

        files = LogFiles.Segments(directory);
        if (files.Count == 0)
        {
            return Nothing;
        }

        // Under load, the stored head may be in an earlier segment. Search backwards, unless it is newer than the log.
        var last = ReadSegment(files[^1], storedHead);
        var hasStoredHead = last.HasStoredHead;
        for (var i = files.Count - 2; i >= 0 && !hasStoredHead && storedHead?.Sequence <= last.Sequence; i--)
        {
            var earlier = ReadSegment(files[i], storedHead);
            hasStoredHead = earlier.HasStoredHead;
            if (earlier.FirstSequence <= storedHead.Sequence)
            {
                break; // Older segments end before the head.
            }
        }

        return last with
        {
            HasStoredHead = hasStoredHead,
        };
    }

    // Follows a segment's hash chain to its last valid record, and looks for the stored head on the way.
    private static LogRecovery ReadSegment(SegmentFile file, AuditHead? storedHead)
    {
        using var reader = SegmentReader.Open(file.Path);
        if (reader.Next() != SegmentStep.Record || RecordReader.TryRead(reader.Record) is not OpeningRecord opening)
        {
            throw new AuditFailedException(
                $"{file.Path} does not begin as a segment of the audit log; move it away to start a new log (the new log will say that events of the old one are missing)"
            );
        }

        var chain = new LogChain(opening.Before);
        var sequence = opening.FirstSequence - 1;
        var stoppedCleanly = false;
        var hasStoredHead = storedHead?.Chain == chain.Value;
        var step = SegmentStep.Record;
        while (step == SegmentStep.Record && chain.TryFollow(reader.Record))
        {
            hasStoredHead |= storedHead?.Chain == chain.Value;
            switch (RecordReader.TryRead(reader.Record))
            {
                case EventRecord e:
                    sequence = e.Sequence;
                    break;
                case ClosingRecord closing:
                    stoppedCleanly = closing.Stopped;
                    break;
            }

            step = reader.Next();
        }

        var isComplete = step == SegmentStep.End || file.Compressed;
        var tornBytes = isComplete ? 0 : new FileInfo(file.Path).Length - reader.Offset;
        return new LogRecovery(
            opening.Segment,
            opening.Reboot,
            opening.FirstSequence,
            sequence,
            chain.Value,
            stoppedCleanly,
            (uint)Math.Min(tornBytes, uint.MaxValue),
            opening.HostBoot,
            hasStoredHead
        );
    }
}
