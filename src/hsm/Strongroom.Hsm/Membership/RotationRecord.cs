using System.Collections.Immutable;
using System.Formats.Cbor;
using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// The state of the cluster key's rotation, under <c>rotation</c>: <c>[1, lasting keys, epoch, begun (Unix ms), days, ordered epoch, ticket
/// epoch, token epoch, oldest epoch, [HSM, epoch …], [before, since (Unix ms), is unused …]]</c>. A cluster in its first epoch has this record
/// only if it has had a schedule.
/// </summary>
/// <param name="Lasting">The encrypted <see cref="LastingKeys"/>.</param>
/// <param name="Epoch">The newest epoch.</param>
/// <param name="Begun">When that epoch began, or when the record was created. The schedule counts from this time.</param>
internal sealed record RotationRecord(ReadOnlyMemory<byte> Lasting, ulong Epoch, DateTimeOffset Begun)
{
    public const string Path = "rotation";

    private const int Format = 1;
    private const int Fields = 11;

    /// <summary>The interval of the schedule; 0: never.</summary>
    public int Days { get; init; }

    /// <summary>The newest epoch that a person has ordered. Earlier keys may have leaked.</summary>
    public ulong OrderedEpoch { get; init; }

    /// <summary>Login tickets of earlier epochs are refused.</summary>
    public ulong TicketEpoch { get; init; }

    /// <summary>The epoch that the KMS's key tokens must reach, because every copy of an old cluster key also has the token keys of its time.</summary>
    public ulong MinTokenEpoch { get; init; }

    /// <summary>Each HSM destroys its keys of earlier epochs.</summary>
    public ulong OldestEpoch { get; init; }

    /// <summary>The newest epoch whose key each HSM has stored durably.</summary>
    public ImmutableDictionary<string, ulong> Holders { get; init; } = ImmutableDictionary<string, ulong>.Empty;

    /// <summary>Oldest first.</summary>
    public ImmutableList<Retirement> Retiring { get; init; } = [];

    public static Change Put(RotationRecord rotation) => Change.Put(Path, rotation.Write());

    public byte[] Write() => RecordCbor.Write(Fields, Format, writer =>
        {
            writer.WriteByteString(Lasting.Span);
            writer.WriteUInt64(Epoch);
            writer.WriteInt64(Begun.ToUnixTimeMilliseconds());
            writer.WriteInt32(Days);
            writer.WriteUInt64(OrderedEpoch);
            writer.WriteUInt64(TicketEpoch);
            writer.WriteUInt64(MinTokenEpoch);
            writer.WriteUInt64(OldestEpoch);
            writer.WriteStartArray(2 * Holders.Count);
            foreach ((string hsm, ulong epoch) in Holders)
            {
                writer.WriteTextString(hsm);
                writer.WriteUInt64(epoch);
            }

            writer.WriteEndArray();
            writer.WriteStartArray(3 * Retiring.Count);
            foreach (Retirement old in Retiring)
            {
                writer.WriteUInt64(old.Before);
                writer.WriteInt64(old.Since.ToUnixTimeMilliseconds());
                writer.WriteBoolean(old.IsUnused);
            }

            writer.WriteEndArray();
        });

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static RotationRecord Read(ReadOnlyMemory<byte> content) => RecordCbor.Read(Path, content, Fields, Format, reader => new RotationRecord(
            Lasting: reader.ReadByteString(),
            Epoch: reader.ReadUInt64(),
            Begun: ReadTime(reader)
        )
        {
            Days = reader.ReadInt32(),
            OrderedEpoch = reader.ReadUInt64(),
            TicketEpoch = reader.ReadUInt64(),
            MinTokenEpoch = reader.ReadUInt64(),
            OldestEpoch = reader.ReadUInt64(),
            Holders = ReadList(reader, () => KeyValuePair.Create(reader.ReadTextString(), reader.ReadUInt64())).ToImmutableDictionary(),
            Retiring = [.. ReadList(reader, () => new Retirement(reader.ReadUInt64(), ReadTime(reader), reader.ReadBoolean()))],
        });

    private static DateTimeOffset ReadTime(CborReader reader) => DateTimeOffset.FromUnixTimeMilliseconds(reader.ReadInt64());

    private static List<T> ReadList<T>(CborReader reader, Func<T> readItem)
    {
        var items = new List<T>();
        reader.ReadStartArray();
        while (reader.PeekState() != CborReaderState.EndArray)
        {
            items.Add(readItem());
        }

        reader.ReadEndArray();
        return items;
    }
}
