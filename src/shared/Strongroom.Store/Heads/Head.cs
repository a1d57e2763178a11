using System.Formats.Cbor;

namespace Strongroom.Store.Heads;

/// <summary>
/// The summary of the store's whole content. It is an encrypted record that every commit replaces.
/// CBOR array: [format version = 1, epoch, sequence, previous head's hash (32 bytes), last commit's id (16 bytes), sum of the records' tags
/// (32 bytes, little-endian), number of records]. The <see cref="Lineage"/> follows the array. Heads from before 0.10.0 have none.
/// </summary>
/// <param name="Sum">Sum of the tags of all existing records except the head.</param>
public sealed record Head(HeadPosition Position, HeadHash Previous, CommitId Commit, ContentSum Sum, ulong Records)
{
    public const string Path = "head";

    private const ulong Format = 1;
    private const int FieldCount = 7;

    public Lineage Lineage { get; init; } = Lineage.Empty;

    /// <exception cref="FormatException">The content has an unknown format.</exception>
    public static Head Parse(ReadOnlyMemory<byte> content)
    {
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            if (reader.ReadStartArray() != FieldCount || reader.ReadUInt64() != Format)
            {
                throw new FormatException("the head has a format that this program does not know");
            }
            var position = new HeadPosition(reader.ReadUInt64(), reader.ReadUInt64());
            var previous = ReadBytes(reader, HeadHash.Length);
            var commit = ReadBytes(reader, CommitId.Length);
            var sum = ReadBytes(reader, ContentSum.Length);
            var records = reader.ReadUInt64();
            reader.ReadEndArray();
            return new(position, HeadHash.Read(previous.Span), CommitId.Read(commit.Span), ContentSum.Read(sum.Span), records)
            {
                Lineage = Lineage.Parse(content.Span[^reader.BytesRemaining..]),
            };
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException)
        {
            throw new FormatException($"not a head ({broken.Message})", broken);
        }
    }

    public byte[] Encode()
    {
        Span<byte> scratch = stackalloc byte[32];
        var cbor = new CborWriter(CborConformanceMode.Canonical);
        cbor.WriteStartArray(FieldCount);
        cbor.WriteUInt64(Format);
        cbor.WriteUInt64(Position.Epoch);
        cbor.WriteUInt64(Position.Sequence);
        Previous.Write(scratch);
        cbor.WriteByteString(scratch);
        Commit.Write(scratch);
        cbor.WriteByteString(scratch[..CommitId.Length]);
        Sum.Write(scratch);
        cbor.WriteByteString(scratch);
        cbor.WriteUInt64(Records);
        cbor.WriteEndArray();
        return [.. cbor.Encode(), .. Lineage.Bytes];
    }

    private static ReadOnlyMemory<byte> ReadBytes(CborReader reader, int length)
    {
        var bytes = reader.ReadDefiniteLengthByteString();
        return bytes.Length == length ? bytes : throw new FormatException("a part of the head has the wrong length");
    }
}
