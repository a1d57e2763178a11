using System.Buffers;
using System.Buffers.Binary;

namespace Strongroom.Wire;

/// <summary>
/// Writes the most frequent reply straight into the output. .NET's encoder would copy the data to its own buffer first, which must then be
/// cleared. A test compares the bytes of both.
/// </summary>
internal static class PerformReplyFrame
{
    // RFC 8949 3: the major type is in the first three bits.
    private const byte Number = 0x00;
    private const byte Bytes = 0x40;
    private const byte List = 0x80;
    private const byte Null = 0xF6;
    private const int Items = 4 + PerformReply.FieldCount;
    private const int MaxHeads = 1 + (Items * 9);

    /// <returns>False if the frame may be too long. Then nothing was written.</returns>
    public static bool TryWrite(IBufferWriter<byte> output, ulong id, ulong epoch, ulong sequence, in PerformReply reply)
    {
        var maxSize = (long)MaxHeads + reply.Data.Length + reply.Iv.GetValueOrDefault().Length;
        if (maxSize > ProtocolLimits.Frame)
        {
            return false;
        }

        var frame = output.GetSpan(Frames.PrefixSize + (int)maxSize);
        var at = Frames.PrefixSize;
        at += WriteHead(frame[at..], List, Items);
        at += WriteHead(frame[at..], Number, id);
        at += WriteHead(frame[at..], Number, 0); // CKR_OK
        at += WriteHead(frame[at..], Number, epoch);
        at += WriteHead(frame[at..], Number, sequence);
        at += WriteBytes(frame[at..], reply.Data.Span);
        if (reply.Iv is { } iv)
        {
            at += WriteBytes(frame[at..], iv.Span);
        }
        else
        {
            frame[at++] = Null;
        }

        BinaryPrimitives.WriteInt32BigEndian(frame, at - Frames.PrefixSize);
        output.Advance(at);
        return true;
    }

    private static int WriteBytes(Span<byte> to, ReadOnlySpan<byte> value)
    {
        var headLength = WriteHead(to, Bytes, (ulong)value.Length);
        value.CopyTo(to[headLength..]);
        return headLength + value.Length;
    }

    // Writes the head of a CBOR item (RFC 8949 3), and returns its length. Codes 24 to 27 announce 1 to 8 more bytes.
    private static int WriteHead(Span<byte> to, byte type, ulong value)
    {
        var (code, length) = value switch
        {
            < 24 => ((int)value, 0),
            <= byte.MaxValue => (24, 1),
            <= ushort.MaxValue => (25, 2),
            <= uint.MaxValue => (26, 4),
            _ => (27, 8),
        };
        to[0] = (byte)(type | code);
        for (var at = length; at > 0; at--, value >>= 8)
        {
            to[at] = (byte)(value & 0xFF);
        }

        return 1 + length;
    }
}
