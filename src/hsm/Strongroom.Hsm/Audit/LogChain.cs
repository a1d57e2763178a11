using System.Buffers.Binary;
using Strongroom.Audit;
using Strongroom.Audit.Records;

namespace Strongroom.Hsm.Audit;

// The hash chain of the log (docs/reference/audit-format.md). Each value is the SHA-256 of the previous value and the record without its tag. The tag
// is the first half of this value. Not thread-safe.
internal sealed class LogChain(AuditDigest start)
{
    private readonly byte[] _input = new byte[AuditDigest.Size + RecordLayout.MaxSize];
    private AuditDigest _value = start;

    public AuditDigest Value => _value;

    /// <summary>The last mark that was read or written.</summary>
    public MarkRecord? LastMark { get; private set; }

    /// <summary>Computes the tags of consecutive complete records.</summary>
    public void Extend(Span<byte> records)
    {
        while (records.Length > 0)
        {
            var record = records[..BinaryPrimitives.ReadUInt16LittleEndian(records)];
            var isMark = RecordReader.KindOf(record) == RecordKind.Mark;
            if (isMark)
            {
                RecordWriter.PatchMark(record, _value); // A mark contains the chain's value before it.
            }

            AdvanceAndWriteTag(record);
            if (isMark)
            {
                LastMark = (MarkRecord)RecordReader.Read(record);
            }

            records = records[record.Length..];
        }
    }

    /// <summary>Advances past a record if its tag is correct.</summary>
    public bool TryFollow(ReadOnlySpan<byte> record)
    {
        Span<byte> copy = stackalloc byte[RecordLayout.MaxSize];
        record.CopyTo(copy); // Step overwrites the tag.
        copy = copy[..record.Length];
        var before = _value;
        AdvanceAndWriteTag(copy);
        if (RecordReader.TagOf(copy).SequenceEqual(RecordReader.TagOf(record)))
        {
            return true;
        }

        _value = before;
        return false;
    }

    // Advances the chain over a record, and writes the record's tag.
    private void AdvanceAndWriteTag(Span<byte> record)
    {
        ((ReadOnlySpan<byte>)_value).CopyTo(_input);
        record[..^RecordLayout.TagSize].CopyTo(_input.AsSpan(AuditDigest.Size));
        Digest.Compute(DigestAlgorithm.Sha256, _input.AsSpan(0, AuditDigest.Size + record.Length - RecordLayout.TagSize), _value);
        ((ReadOnlySpan<byte>)_value)[..RecordLayout.TagSize].CopyTo(record[^RecordLayout.TagSize..]);
    }
}
