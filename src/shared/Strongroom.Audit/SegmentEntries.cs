namespace Strongroom.Audit;

/// <summary>Converts the records of a segment to entries. It does not verify the hash chain; see <c>LogVerifier</c>.</summary>
public sealed class SegmentEntries
{
    private const int MaxSubjects = 1 << 20;
    private readonly Dictionary<uint, SubjectRecord> _subjects = [];

    /// <summary>The first record of the segment; null until it was read.</summary>
    public OpeningRecord? Opening { get; private set; }

    /// <returns>An entry if the record is an event; else null.</returns>
    /// <exception cref="AuditFormatException">The record is unreadable or at the wrong place.</exception>
    public AuditEntry? AddRecord(AuditRecord record)
    {
        switch (record)
        {
            case OpeningRecord opening when Opening is null:
                Opening = opening;
                return null;
            case SubjectRecord subject when _subjects.Count < MaxSubjects:
                _subjects[subject.Number] = subject;
                return null;
            case EventRecord e:
                var log = Opening ?? throw new AuditFormatException("a segment does not begin with its opening record");
                var actor = _subjects.GetValueOrDefault(e.Subject) ?? throw new AuditFormatException("an event has an undefined subject");
                return new AuditEntry(e, actor, log);
            case OpeningRecord or SubjectRecord:
                throw new AuditFormatException("a segment has a second opening record, or too many subjects");
            default:
                return null;
        }
    }

    /// <summary>
    /// Returns a folder's entries in order. Skips deleted segments. A segment ends at the first bytes that are not a
    /// complete record, such as an interrupted write.
    /// </summary>
    /// <exception cref="AuditFormatException">A complete record is unreadable or at the wrong place. Skipping it would
    /// hide from the caller that entries are missing.</exception>
    public static IEnumerable<AuditEntry> Of(string directory)
    {
        foreach (var file in LogFiles.Segments(directory))
        {
            using var reader = OpenIfPresent(file);
            var segment = new SegmentEntries();
            while (reader?.Next() == SegmentStep.Record)
            {
                if (segment.AddRecord(RecordReader.Read(reader.Record)) is { } entry)
                {
                    yield return entry;
                }
            }
        }
    }

    // Returns null if the HSM has just deleted the file. It deletes old segments, and on stopping its unused next one.
    private static SegmentReader? OpenIfPresent(SegmentFile file)
    {
        try
        {
            return LogFiles.Open(file);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }
}
