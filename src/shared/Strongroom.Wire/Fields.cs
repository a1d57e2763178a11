using System.Formats.Cbor;
using System.Text;

namespace Strongroom.Wire;

/// <summary>
/// Reads and writes the fields of messages. Every length and count is checked before anything is allocated; bytes are slices of the frame,
/// not copies.
/// </summary>
internal static class Fields
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    // Without this check, SkipValue would also accept maps, floats, tags and any depth.
    private static readonly CborReaderState[] SimpleItems =
    [
        CborReaderState.UnsignedInteger,
        CborReaderState.ByteString,
        CborReaderState.TextString,
        CborReaderState.Boolean,
        CborReaderState.Null,
    ];

    public static void Start(CborReader reader, int count, string place)
    {
        if (reader.ReadStartArray().GetValueOrDefault(-1) < count)
        {
            throw new WireFormatException($"{place}: too few fields");
        }
    }

    /// <summary>Whether the next item is a field that this version of the protocol has added.</summary>
    public static bool HasAdded(CborReader reader, ulong since) => reader.PeekState() != CborReaderState.EndArray && FieldReader.Accepts(reader, since);

    /// <summary>Ends an array of fields. Unknown fields are skipped in a reply, and refused in a request.</summary>
    public static void End(CborReader reader, string place, int depth = 0)
    {
        while (reader.PeekState() != CborReaderState.EndArray)
        {
            if (!FieldReader.IsInReply(reader))
            {
                throw new WireFormatException($"{place}: unknown field");
            }

            Skip(reader, place, depth);
        }

        reader.ReadEndArray();
    }

    public static ulong UInt(CborReader reader) => reader.ReadUInt64();

    public static ulong? OptionalUInt(CborReader reader) => TryReadNull(reader) ? null : reader.ReadUInt64();

    public static ReadOnlyMemory<byte> Bytes(CborReader reader, int max, string place)
    {
        var value = reader.ReadDefiniteLengthByteString();
        return value.Length <= max ? value : throw new WireFormatException($"{place}: {value.Length} bytes, at most {max}");
    }

    // The cast is needed: the compiler would convert a bare null through byte[] into an empty ReadOnlyMemory.
    public static ReadOnlyMemory<byte>? OptionalBytes(CborReader reader, int max, string place) =>
        TryReadNull(reader) ? (ReadOnlyMemory<byte>?)null : Bytes(reader, max, place);

    public static string Text(CborReader reader, int max, string place)
    {
        var value = reader.ReadDefiniteLengthTextStringBytes();
        if (value.Length > max)
        {
            throw new WireFormatException($"{place}: {value.Length} bytes, at most {max}");
        }

        try
        {
            return Utf8.GetString(value.Span);
        }
        catch (DecoderFallbackException)
        {
            throw new WireFormatException($"{place}: not UTF-8");
        }
    }

    public static string? OptionalText(CborReader reader, int max, string place) => TryReadNull(reader) ? null : Text(reader, max, place);

    public static T[] List<T>(CborReader reader, int max, Func<CborReader, T> readItem, string place)
    {
        // Each item needs at least one byte. So a count larger than the remaining bytes is refused before the array is allocated.
        var count = reader.ReadStartArray().GetValueOrDefault(-1); // -1 (indefinite length) is too large as a uint
        if ((uint)count > max || count > reader.BytesRemaining)
        {
            throw new WireFormatException($"{place}: not a list of at most {max}");
        }

        var items = count == 0 ? [] : new T[count];
        for (var i = 0; i < items.Length; i++)
        {
            items[i] = readItem(reader);
        }

        reader.ReadEndArray();
        return items;
    }

    public static T[]? OptionalList<T>(CborReader reader, int max, Func<CborReader, T> readItem, string place) =>
        TryReadNull(reader) ? null : List(reader, max, readItem, place);

    public static void Write(CborWriter writer, ulong value) => writer.WriteUInt64(value);

    public static void Write(CborWriter writer, bool value) => writer.WriteBoolean(value);

    public static void Write(CborWriter writer, ReadOnlyMemory<byte> value) => writer.WriteByteString(value.Span);

    public static void Write(CborWriter writer, string? value)
    {
        if (value is null)
        {
            writer.WriteNull();
        }
        else
        {
            writer.WriteTextString(value);
        }
    }

    public static void Write(CborWriter writer, ulong? value)
    {
        if (value is { } number)
        {
            writer.WriteUInt64(number);
        }
        else
        {
            writer.WriteNull();
        }
    }

    public static void Write(CborWriter writer, ReadOnlyMemory<byte>? value)
    {
        if (value is { } bytes)
        {
            writer.WriteByteString(bytes.Span);
        }
        else
        {
            writer.WriteNull();
        }
    }

    public static void WriteList(CborWriter writer, ulong[] items) => WriteList(writer, items, static (w, item) => w.WriteUInt64(item));

    public static void WriteList<T>(CborWriter writer, T[]? items, Action<CborWriter, T> write)
    {
        if (items is null)
        {
            writer.WriteNull();
            return;
        }

        writer.WriteStartArray(items.Length);
        foreach (var item in items)
        {
            write(writer, item);
        }

        writer.WriteEndArray();
    }

    private static void Skip(CborReader reader, string place, int depth)
    {
        var next = reader.PeekState();
        if (SimpleItems.Contains(next))
        {
            reader.SkipValue();
        }
        else if (next == CborReaderState.StartArray && depth < ProtocolLimits.Depth)
        {
            reader.ReadStartArray();
            End(reader, place, depth + 1);
        }
        else
        {
            throw new WireFormatException($"{place}: an added field is nested too deeply, or has a type that the protocol does not use");
        }
    }

    // Consumes the next item only if it is null.
    private static bool TryReadNull(CborReader reader)
    {
        if (reader.PeekState() != CborReaderState.Null)
        {
            return false;
        }

        reader.ReadNull();
        return true;
    }
}
