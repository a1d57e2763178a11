namespace Strongroom.Audit.Verification;

/// <summary>The shortest part of a log that proves one record: the record, all records up to the next mark, and the head that signs this mark.</summary>
/// <param name="Before">The value of the hash chain before the first record.</param>
/// <param name="Records">The records without their tags, which is the form in which they are hashed. The first one is the proven record.</param>
/// <param name="Head">The signature over the value of the hash chain after the last record.</param>
public sealed record LogExcerpt(AuditDigest Before, IReadOnlyList<byte[]> Records, AuditHead Head)
{
    /// <summary>Returns the excerpt for the first record that matches. This does not check the head's signature.</summary>
    /// <param name="segments">Consecutive segments of one log.</param>
    /// <returns>Null if no record matches, if no head follows it, or if the hash chain is broken.</returns>
    public static LogExcerpt? Find(IEnumerable<SegmentFile> segments, Predicate<AuditRecord> matches)
    {
        var chain = default(AuditDigest);
        var chainBeforeMatch = default(AuditDigest);
        var records = new List<byte[]>(); // empty until a record matches; then that record and all later ones
        var countsByMark = new Dictionary<AuditDigest, int>(); // number of records before each mark
        OpeningRecord? log = null;
        foreach (var file in segments)
        {
            using var reader = LogFiles.Open(file);
            while (reader.Next() == SegmentStep.Record)
            {
                var record = RecordReader.Read(reader.Record);
                var hasMatched = records.Count > 0;
                if (record is OpeningRecord opening)
                {
                    log = opening;
                    if (!hasMatched)
                    {
                        chain = opening.Before;
                    }
                }

                if (log is null || !RecordChain.TryExtend(chain, reader.Record, out var after))
                {
                    return null;
                }

                // A head signs the chain at an earlier mark, so the excerpt ends before that mark.
                if (record is HeadRecord head && countsByMark.TryGetValue(head.Chain, out var count))
                {
                    var signedHead = new AuditHead(log.Cluster, log.Hsm, log.Reboot, head.Sequence, head.Chain, head.Time, head.Signature);
                    return new LogExcerpt(chainBeforeMatch, records[..count], signedHead);
                }

                if (record is MarkRecord && hasMatched)
                {
                    countsByMark[chain] = records.Count;
                }

                if (hasMatched || matches(record))
                {
                    chainBeforeMatch = hasMatched ? chainBeforeMatch : chain;
                    records.Add(reader.Record[..^RecordLayout.TagSize].ToArray());
                }

                chain = after;
            }
        }

        return null;
    }
}
