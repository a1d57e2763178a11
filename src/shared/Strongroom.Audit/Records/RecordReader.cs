using System.Buffers.Binary;
using System.Text;

namespace Strongroom.Audit.Records;

/// <summary>Decodes records. All lengths are checked first. Missing and additional fields are errors.</summary>
public static class RecordReader
{
    private static readonly UTF8Encoding Utf8 = new(false, throwOnInvalidBytes: true);

    public static RecordKind KindOf(ReadOnlySpan<byte> record) => (RecordKind)record[RecordLayout.LengthSize];

    public static ReadOnlySpan<byte> TagOf(ReadOnlySpan<byte> record) => record[^RecordLayout.TagSize..];

    /// <summary>Like <see cref="Read"/>, but returns null if the record has the wrong format.</summary>
    public static AuditRecord? TryRead(ReadOnlySpan<byte> record)
    {
        try
        {
            return Read(record);
        }
        catch (AuditFormatException)
        {
            return null;
        }
    }

    /// <param name="record">A complete record with length and tag, as <see cref="SegmentReader"/> returns it.</param>
    /// <exception cref="AuditFormatException">The record does not have the correct format.</exception>
    public static AuditRecord Read(ReadOnlySpan<byte> record)
    {
        if (record.Length is < RecordLayout.MinSize or > RecordLayout.MaxSize)
        {
            throw new AuditFormatException("a record has an impossible length");
        }

        var at = new Cursor(record[RecordLayout.PrefixSize..^RecordLayout.TagSize]);
        AuditRecord decoded = KindOf(record) switch
        {
            RecordKind.Opening => ReadOpening(ref at),
            RecordKind.Subject => new SubjectRecord(at.U32(), at.U8(), at.Digest(), at.Text(), at.Text()),
            RecordKind.Event => ReadEvent(ref at),
            RecordKind.Mark => new MarkRecord(at.U64(), at.Time(), at.Digest()),
            RecordKind.Head => new HeadRecord(at.U64(), at.Time(), at.Digest(), at.Signature()),
            RecordKind.Cut => new CutRecord(at.U32(), at.U64(), at.Digest(), at.Time(), at.Text()),
            RecordKind.Recovery => new RecoveryRecord(at.U64(), at.U64(), at.Digest(), at.U32(), at.Bool(), at.Time()),
            RecordKind.Closing => new ClosingRecord(at.Bool(), at.Time()),
            _ => throw new AuditFormatException("a record has an unknown kind"),
        };
        return at.Left == 0 ? decoded : throw new AuditFormatException("a record has too many bytes");
    }

    private static OpeningRecord ReadOpening(ref Cursor at)
    {
        var version = at.U32();
        if (version != RecordLayout.Version)
        {
            throw new AuditFormatException("a segment has another version of the format");
        }

        return new OpeningRecord(
            version,
            Segment: at.U32(),
            Reboot: at.U32(),
            FirstSequence: at.U64(),
            Time: at.Time(),
            Before: at.Digest(),
            SignerSha256: at.Digest(),
            HostBoot: new Guid(at.Bytes(16)),
            Cluster: at.Text(),
            Hsm: at.Text()
        );
    }

    private static EventRecord ReadEvent(ref Cursor at)
    {
        var sequence = at.U64();
        var time = at.Time();
        var operation = (AuditOperation)at.U16();
        var subject = at.U32();
        var result = at.U32();
        var session = at.U64();
        var flags = (EventFlags)at.U8();
        if ((flags & ~EventFlags.All) != 0)
        {
            throw new AuditFormatException("an event has unknown fields");
        }

        return new EventRecord(
            sequence,
            time,
            operation,
            subject,
            result,
            session,
            (flags & EventFlags.Mechanism) != 0 ? at.U32() : null,
            (flags & EventFlags.Key) != 0 ? at.U64() : null,
            (flags & EventFlags.SecondKey) != 0 ? at.U64() : null,
            (flags & EventFlags.Digest) != 0 ? at.Digest() : null,
            (flags & EventFlags.Target) != 0 ? new TargetUser(at.U8(), at.Text()) : null,
            (flags & EventFlags.Detail) != 0 ? at.Text() : ""
        );
    }

    private ref struct Cursor(ReadOnlySpan<byte> from)
    {
        private ReadOnlySpan<byte> _from = from;

        public readonly int Left => _from.Length;

        public ReadOnlySpan<byte> Bytes(int count)
        {
            if (count > _from.Length)
            {
                throw new AuditFormatException("a record ends inside a field");
            }

            var bytes = _from[..count];
            _from = _from[count..];
            return bytes;
        }

        public byte U8() => Bytes(1)[0];

        public bool Bool() =>
            U8() switch
            {
                0 => false,
                1 => true,
                _ => throw new AuditFormatException("a boolean is neither 0 nor 1"),
            };

        public ushort U16() => BinaryPrimitives.ReadUInt16LittleEndian(Bytes(2));

        public uint U32() => BinaryPrimitives.ReadUInt32LittleEndian(Bytes(4));

        public ulong U64() => BinaryPrimitives.ReadUInt64LittleEndian(Bytes(8));

        public DateTimeOffset Time() => AuditTime.FromMicroseconds((long)U64());

        public AuditDigest Digest() => AuditDigest.From(Bytes(AuditDigest.Size));

        public byte[] Signature()
        {
            var length = U16();
            return length <= RecordLayout.MaxSignatureLength ? Bytes(length).ToArray() : throw new AuditFormatException("a signature is too long");
        }

        public string Text()
        {
            var length = U8();
            try
            {
                return length <= RecordLayout.MaxTextLength ? Utf8.GetString(Bytes(length)) : throw new AuditFormatException("a text is too long");
            }
            catch (DecoderFallbackException)
            {
                throw new AuditFormatException("a text is not UTF-8");
            }
        }
    }
}
