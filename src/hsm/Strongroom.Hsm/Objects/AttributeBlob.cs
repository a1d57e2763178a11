using System.Buffers.Binary;

namespace Strongroom.Hsm.Objects;

/// <summary>
/// The attributes of an object that are not booleans, packed into one array: type (8 bytes), length (4 bytes) and value of each. A
/// dictionary for each object would need too much memory, because a million objects are in memory. A nested template is a blob in a blob.
/// </summary>
internal readonly struct AttributeBlob
{
    private const int HeaderSize = 12;

    private const int LengthOffset = 8;

    private readonly byte[] _bytes;

    private AttributeBlob(byte[] bytes) => _bytes = bytes;

    public ReadOnlyMemory<byte> Bytes => _bytes;

    /// <summary>Reads the packed bytes of a record or of a nested template.</summary>
    /// <exception cref="InvalidDataException">The bytes are malformed.</exception>
    public static AttributeBlob Read(ReadOnlySpan<byte> packed)
    {
        ReadOnlySpan<byte> rest = packed;
        while (rest.Length > 0)
        {
            bool isComplete = rest.Length >= HeaderSize && BinaryPrimitives.ReadUInt32LittleEndian(rest[LengthOffset..]) <= (uint)(rest.Length - HeaderSize);
            if (!isComplete)
            {
                throw new InvalidDataException("An object's attributes are truncated.");
            }

            int valueLength = BinaryPrimitives.ReadInt32LittleEndian(rest[LengthOffset..]);
            rest = rest[(HeaderSize + valueLength)..];
        }

        return new AttributeBlob(packed.ToArray());
    }

    /// <summary>Writes the type (8 bytes), length (4 bytes) and value of each attribute, ordered by type.</summary>
    public static AttributeBlob Pack(IReadOnlyDictionary<AttributeType, ReadOnlyMemory<byte>> attributes)
    {
        var bytes = new byte[attributes.Values.Sum(value => HeaderSize + value.Length)];
        Span<byte> rest = bytes;
        foreach ((AttributeType type, ReadOnlyMemory<byte> value) in attributes.OrderBy(pair => pair.Key))
        {
            BinaryPrimitives.WriteUInt64LittleEndian(rest, (ulong)type);
            BinaryPrimitives.WriteInt32LittleEndian(rest[LengthOffset..], value.Length);
            value.Span.CopyTo(rest[HeaderSize..]);
            rest = rest[(HeaderSize + value.Length)..];
        }

        return new AttributeBlob(bytes);
    }

    public bool TryGet(AttributeType type, out ReadOnlyMemory<byte> value)
    {
        int at = 0;
        while (at < _bytes.Length)
        {
            ReadOnlySpan<byte> header = _bytes.AsSpan(at, HeaderSize);
            int length = BinaryPrimitives.ReadInt32LittleEndian(header[LengthOffset..]);
            if (BinaryPrimitives.ReadUInt64LittleEndian(header) == (ulong)type)
            {
                value = _bytes.AsMemory(at + HeaderSize, length);
                return true;
            }

            at += HeaderSize + length;
        }

        value = default;
        return false;
    }

    /// <summary>Returns the value, or an empty span.</summary>
    public ReadOnlySpan<byte> Get(AttributeType type) => TryGet(type, out ReadOnlyMemory<byte> value) ? value.Span : default;

    /// <summary>Copies the attributes into a dictionary, to change them.</summary>
    public Dictionary<AttributeType, ReadOnlyMemory<byte>> Unpack()
    {
        var attributes = new Dictionary<AttributeType, ReadOnlyMemory<byte>>();
        int at = 0;
        while (at < _bytes.Length)
        {
            ReadOnlySpan<byte> header = _bytes.AsSpan(at, HeaderSize);
            int length = BinaryPrimitives.ReadInt32LittleEndian(header[LengthOffset..]);
            attributes.Add((AttributeType)BinaryPrimitives.ReadUInt64LittleEndian(header), _bytes.AsMemory(at + HeaderSize, length));
            at += HeaderSize + length;
        }

        return attributes;
    }
}
