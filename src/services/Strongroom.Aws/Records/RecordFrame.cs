using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Records;

/// <summary>Encodes the step from one <see cref="LocalRecords"/> to the next.</summary>
internal static class RecordFrame
{
    private const byte Format = 1;

    public static ReadOnlySpan<byte> Write(LocalRecords before, LocalRecords after)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write([Format, (byte)after.Home]);
        writer.Write(after.IsWithdrawn);
        writer.Write(after.Revision);
        writer.Write(after.Version);
        Write(writer, before.Committed.WritesTo(after.Committed));
        writer.Write(after.Queue.Length);
        foreach (var change in after.Queue)
        {
            writer.Write(change.Id);
            writer.Write(change.Basis);
            Write(writer, change.Writes);
        }

        return stream.GetBuffer().AsSpan(0, (int)stream.Length);
    }

    /// <param name="frame">Must be authenticated, because its lengths are trusted.</param>
    public static LocalRecords Read(LocalRecords before, byte[] frame, string file)
    {
        using var reader = new BinaryReader(new MemoryStream(frame));
        var format = reader.ReadByte();
        if (format != Format)
        {
            throw new IdentityException($"{file} has format {format}, but this version supports only format {Format}.");
        }

        var home = (RecordHome)reader.ReadByte();
        var isWithdrawn = reader.ReadBoolean();
        var revision = reader.ReadInt64();
        var version = reader.ReadInt64();
        return new LocalRecords(before.Committed.Apply(ReadWrites(reader)), home)
        {
            IsWithdrawn = isWithdrawn,
            Revision = revision,
            Version = version,
            Queue = ReadList(reader, () => new QueuedChange(reader.ReadString(), reader.ReadString(), ReadWrites(reader))),
        };
    }

    private static void Write(BinaryWriter writer, RecordWrite[] writes)
    {
        writer.Write(writes.Length);
        foreach (var write in writes)
        {
            writer.Write(write.Path);
            writer.Write(write.Content?.Length ?? -1); // -1 marks a deletion.
            writer.Write(write.Content ?? []);
        }
    }

    private static RecordWrite[] ReadWrites(BinaryReader reader) => ReadList(reader, () => new RecordWrite(reader.ReadString(), ReadContent(reader)));

    private static byte[]? ReadContent(BinaryReader reader)
    {
        var length = reader.ReadInt32();
        return length >= 0 ? reader.ReadBytes(length) : null;
    }

    private static T[] ReadList<T>(BinaryReader reader, Func<T> read) => [.. Enumerable.Range(0, reader.ReadInt32()).Select(_ => read())];
}
