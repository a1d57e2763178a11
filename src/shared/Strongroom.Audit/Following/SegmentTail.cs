using System.Buffers.Binary;

namespace Strongroom.Audit.Following;

/// <summary>Splits a segment into records as its bytes arrive. Buffers at most one incomplete record.</summary>
internal sealed class SegmentTail
{
    private byte[] _bytes = [];
    private int _start;
    private bool _magicRead;

    private ReadOnlySpan<byte> Unread => _bytes.AsSpan(_start);

    public void Add(ReadOnlySpan<byte> part)
    {
        _bytes = [.. Unread, .. part];
        _start = 0;
    }

    /// <summary>Returns the next complete record; empty if more bytes are needed.</summary>
    /// <exception cref="AuditFormatException">These bytes are not a segment.</exception>
    public ReadOnlySpan<byte> Next()
    {
        if (!_magicRead)
        {
            if (Unread.Length < RecordLayout.Magic.Length)
            {
                return default;
            }

            if (!Unread.StartsWith(RecordLayout.Magic))
            {
                throw new AuditFormatException("a segment does not start with the correct bytes");
            }

            _start += RecordLayout.Magic.Length;
            _magicRead = true;
        }

        if (Unread.Length < RecordLayout.LengthSize)
        {
            return default;
        }

        int length = BinaryPrimitives.ReadUInt16LittleEndian(Unread);
        if (length == 0)
        {
            return default; // the rest of the segment is reserved space
        }

        if (length is < RecordLayout.MinSize or > RecordLayout.MaxSize)
        {
            throw new AuditFormatException("a record has an impossible length");
        }

        if (Unread.Length < length)
        {
            return default;
        }

        _start += length;
        return _bytes.AsSpan(_start - length, length);
    }
}
