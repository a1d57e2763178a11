using System.Formats.Cbor;

namespace Strongroom.Store;

/// <summary>Encodes and decodes records that are an array in canonical CBOR: <c>[format, field …]</c>.</summary>
public static class RecordCbor
{
    /// <param name="length">The number of elements, including the format.</param>
    public static byte[] Write(int length, int format, Action<CborWriter> writeFields)
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(length);
        writer.WriteInt32(format);
        writeFields(writer);
        writer.WriteEndArray();
        return writer.Encode();
    }

    /// <summary>Decodes a record that has only one format.</summary>
    /// <param name="name">Names the record at the beginning of a message.</param>
    /// <param name="length">The number of elements, including the format.</param>
    /// <exception cref="FormatException">The record has another format, or is damaged.</exception>
    public static T Read<T>(string name, ReadOnlyMemory<byte> content, int length, int format, Func<CborReader, T> readFields) => Read(name, content, reader =>
        {
            var isKnownFormat = reader.ReadStartArray() == length && reader.ReadInt32() == format;
            return isKnownFormat ? readFields(reader) : throw UnknownFormat(name);
        });

    /// <summary>Decodes a record with a function that also reads and checks the length and the format.</summary>
    /// <exception cref="FormatException">The record is damaged.</exception>
    public static T Read<T>(string name, ReadOnlyMemory<byte> content, Func<CborReader, T> read)
    {
        try
        {
            return read(new CborReader(content, CborConformanceMode.Canonical));
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException or ArgumentException)
        {
            throw new FormatException($"{name} can't be read: {broken.Message}", broken);
        }
    }

    public static FormatException UnknownFormat(string name) => new($"{name} has a format that this version does not know.");
}
