using System.Buffers.Binary;
using System.Formats.Cbor;
using Strongroom.Store.Sealing;

namespace Strongroom.Store.Anchors;

/// <summary>
/// One of the two slots of an anchor file: length (2 bytes, big-endian), the encrypted CBOR array [format version = 1, HSM, count of
/// writes, epoch, sequence, head's hash (32 bytes)] with the head's term after it, zeros.
/// The encrypted part fits into one sector of 512 bytes, which disks write completely or not at all. So a power loss can't leave half a
/// slot: if a slot can't be read, it was damaged.
/// </summary>
internal readonly record struct AnchorSlot(ulong Count, HeadId Head)
{
    /// <summary>Length in bytes. It is a memory page, so that the two slots are never on the same page.</summary>
    public const int Length = 4096;

    private const int SectorLength = 512;
    private const ulong Format = 1;

    public HeadPosition Position => Head.Position;

    /// <exception cref="FormatException">The slot was changed.</exception>
    public static AnchorSlot Read(ReadOnlySpan<byte> bytes, int index, Sealer sealer, StoreHsmId hsm)
    {
        int length = BinaryPrimitives.ReadUInt16BigEndian(bytes);
        if (length > SectorLength - sizeof(ushort) || bytes[(sizeof(ushort) + length)..].ContainsAnyExcept((byte)0))
        {
            throw new FormatException("there are bytes after its end");
        }
        var opened = sealer.Open(RecordPathOf(index), bytes.Slice(sizeof(ushort), length).ToArray());
        try
        {
            var reader = new CborReader(opened.Content, CborConformanceMode.Canonical);
            if (reader.ReadStartArray() != 6 || reader.ReadUInt64() != Format)
            {
                throw new FormatException("a format that this program does not know");
            }
            var owner = reader.ReadTextString();
            if (owner != hsm.Value)
            {
                throw new FormatException($"the anchor of another HSM, {owner}");
            }
            var count = reader.ReadUInt64();
            var head = HeadId.Read(reader);
            var term = HeadId.ReadTerm(opened.Content.AsSpan(^reader.BytesRemaining));
            return new(count, head with { Term = term });
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException or ArgumentException)
        {
            throw new FormatException("not an anchor", broken);
        }
    }

    public byte[] Encode(int index, Sealer sealer, StoreHsmId hsm)
    {
        var cbor = new CborWriter(CborConformanceMode.Canonical);
        cbor.WriteStartArray(6);
        cbor.WriteUInt64(Format);
        cbor.WriteTextString(hsm.Value);
        cbor.WriteUInt64(Count);
        Head.Write(cbor);
        cbor.WriteEndArray();
        var sealedSlot = sealer.Seal(RecordPathOf(index), Count, Head.AppendTermTo(cbor.Encode()));
        if (sealedSlot.Length > SectorLength - sizeof(ushort))
        {
            throw new ArgumentException($"The HSM's id '{hsm}' is too long for an anchor.", nameof(hsm));
        }
        var bytes = new byte[Length];
        BinaryPrimitives.WriteUInt16BigEndian(bytes, (ushort)sealedSlot.Length);
        sealedSlot.CopyTo(bytes, sizeof(ushort));
        return bytes;
    }

    private static string RecordPathOf(int index) => index == 0 ? "anchor/0" : "anchor/1";
}
