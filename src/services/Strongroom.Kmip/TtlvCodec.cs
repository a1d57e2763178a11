using System.Text.Unicode;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Strongroom.Kmip;

/// <summary>Reads and writes items (KMIP 1.4, section 9.1).</summary>
public static class TtlvCodec
{
    public const int HeadSize = 8;
    public const int MaxSize = 256 * 1024;
    public const int MaxDepth = 16;
    public const int MaxItems = 4096;
    public const int MaxResponseSize = 16 * 1024 * 1024;

    /// <summary>Returns the size of a whole request from its first <see cref="HeadSize"/> bytes.</summary>
    /// <exception cref="AwsException">These bytes do not begin a request, or it is too large.</exception>
    public static int SizeOfRequest(ReadOnlySpan<byte> head)
    {
        if (head is not [0x42, 0x00, 0x78, (byte)ItemType.Structure, ..]) // the tag RequestMessage
        {
            throw Malformed("is not a request in TTLV");
        }

        var length = ReadUInt32BigEndian(head[4..]);
        return length <= MaxSize - HeadSize ? HeadSize + (int)length : throw Malformed($"has more than {MaxSize} bytes");
    }

    /// <exception cref="AwsException">The bytes are not exactly one item, or exceed a limit.</exception>
    public static Ttlv Read(ReadOnlyMemory<byte> bytes) => ReadWhole(bytes, MaxSize, MaxItems);

    /// <summary>Allows more than for a request: before KMIP 1.3, Locate returns all objects at once.</summary>
    /// <exception cref="AwsException">The bytes are not exactly one item, or exceed a limit.</exception>
    public static Ttlv ReadResponse(ReadOnlyMemory<byte> bytes) => ReadWhole(bytes, MaxResponseSize, maxItems: MaxResponseSize / HeadSize);

    /// <summary>The result is pinned, so that clearing it leaves no copy of a key.</summary>
    public static byte[] WriteSecret(Ttlv item) => Write(item, GC.AllocateArray<byte>(SizeOf(item), pinned: true));

    public static byte[] Write(Ttlv item) => Write(item, new byte[SizeOf(item)]);

    public static int SizeOf(Ttlv item) => HeadSize + (int)RoundUpTo8(LengthOf(item));

    private static int LengthOf(Ttlv item) => FixedLength(item.Type) ?? (item.Bytes.Length + item.Items.Sum(SizeOf));

    private static long RoundUpTo8(long length) => (length + 7) & ~7;

    private static int? FixedLength(ItemType type) =>
        type switch
        {
            ItemType.Integer or ItemType.Enumeration or ItemType.Interval => 4,
            ItemType.LongInteger or ItemType.Boolean or ItemType.DateTime or ItemType.DateTimeExtended => 8,
            _ => null,
        };

    private static Ttlv ReadWhole(ReadOnlyMemory<byte> bytes, int maxSize, int maxItems)
    {
        if (bytes.Length > maxSize)
        {
            throw Malformed($"has more than {maxSize} bytes");
        }

        var count = 0;
        var item = Read(ref bytes, depth: 1, ref count, maxItems);
        return bytes.IsEmpty ? item : throw Malformed("has bytes after its end");
    }

    private static Ttlv Read(ref ReadOnlyMemory<byte> rest, int depth, ref int count, int maxItems)
    {
        if (depth > MaxDepth || ++count > maxItems)
        {
            throw Malformed($"has more than {MaxDepth} levels or {maxItems} items");
        }

        // The head has 3 bytes of tag, 1 of type and 4 of length. An incomplete head also fails the next check.
        var length = rest.Length < HeadSize ? 0u : ReadUInt32BigEndian(rest.Span[4..]);
        if (HeadSize + RoundUpTo8(length) > rest.Length)
        {
            throw Malformed("ends inside an item");
        }

        var tag = (KmipTag)(ReadUInt32BigEndian(rest.Span) >> 8);
        var type = (ItemType)rest.Span[3];
        var value = rest.Slice(HeadSize, (int)length);
        rest = rest[(HeadSize + (int)RoundUpTo8(length))..];
        if (type == ItemType.Structure)
        {
            List<Ttlv> items = [];
            while (!value.IsEmpty)
            {
                items.Add(Read(ref value, depth + 1, ref count, maxItems));
            }

            return new Ttlv(tag, type, 0, default, [.. items]);
        }

        return (type, length) switch
        {
            (ItemType.Integer, 4) => Ttlv.Of(tag, type, ReadInt32BigEndian(value.Span)),
            (ItemType.Enumeration or ItemType.Interval, 4) => Ttlv.Of(tag, type, ReadUInt32BigEndian(value.Span)),
            (ItemType.LongInteger or ItemType.DateTime or ItemType.DateTimeExtended, 8) => Ttlv.Of(tag, type, ReadInt64BigEndian(value.Span)),
            (ItemType.Boolean, 8) when ReadInt64BigEndian(value.Span) is 0 or 1 => Ttlv.Of(tag, type, ReadInt64BigEndian(value.Span)),
            (ItemType.TextString, _) when Utf8.IsValid(value.Span) => new Ttlv(tag, type, 0, value, []),
            (ItemType.BigInteger, _) when length % 8 == 0 => new Ttlv(tag, type, 0, value, []),
            (ItemType.ByteString, _) => Ttlv.Of(tag, value),
            _ => throw Malformed($"has a wrong type, length or value in {Ttlv.NameOf(tag)}"),
        };
    }

    private static byte[] Write(Ttlv item, byte[] zeroedBuffer)
    {
        WriteInto(item, zeroedBuffer);
        return zeroedBuffer;
    }

    // Writes into a zeroed buffer and returns the padded size. An item has either bytes, a number or fields.
    private static int WriteInto(Ttlv item, Span<byte> destination)
    {
        var value = destination[HeadSize..];
        var length = FixedLength(item.Type) ?? item.Bytes.Length;
        item.Bytes.Span.CopyTo(value);
        if (FixedLength(item.Type) is not null)
        {
            // A 4-byte value goes into the first half of 8 bytes. The second half is padding.
            WriteInt64BigEndian(value, length == 4 ? item.Number << 32 : item.Number);
        }

        foreach (var field in item.Items)
        {
            length += WriteInto(field, value[length..]);
        }

        WriteInt32BigEndian(destination, ((int)item.Tag << 8) | (int)item.Type);
        WriteInt32BigEndian(destination[4..], length);
        return HeadSize + (int)RoundUpTo8(length);
    }

    private static AwsException Malformed(string fault) => Refusals.Of(Reason.InvalidMessage, $"The message {fault}.");
}
