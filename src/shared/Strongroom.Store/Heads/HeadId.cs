using System.Buffers;
using System.Buffers.Binary;
using System.Formats.Cbor;
using System.Globalization;

namespace Strongroom.Store.Heads;

/// <summary>Identifies one head of one history. The default value stands for "before the first head".</summary>
/// <param name="Term">See <see cref="Lineage"/>. 0 if it is not known.</param>
public readonly record struct HeadId(HeadPosition Position, HeadHash Hash, uint Term = 0)
{
    /// <summary>False for a position that an anchor remembers only to demand an acceptance, as after a restore.</summary>
    public bool IsRealCommit => Hash != default;

    /// <returns>Null if the text is not a result of <see cref="ToString"/>.</returns>
    public static HeadId? Parse(string? text)
    {
        Span<byte> hash = stackalloc byte[HeadHash.Length];
        if (
            text?.Split('/') is [var epochText, var sequenceText, var termText, { Length: 2 * HeadHash.Length } hex]
            && ulong.TryParse(epochText, CultureInfo.InvariantCulture, out var epoch)
            && ulong.TryParse(sequenceText, CultureInfo.InvariantCulture, out var sequence)
            && uint.TryParse(termText, CultureInfo.InvariantCulture, out var term)
            && Convert.FromHexString(hex, hash, out _, out _) == OperationStatus.Done
        )
        {
            return new HeadId(new HeadPosition(epoch, sequence), HeadHash.Read(hash), term);
        }

        return null;
    }

    /// <summary>Reads the result of <see cref="Write"/>.</summary>
    public static HeadId Read(CborReader reader) => new(new HeadPosition(reader.ReadUInt64(), reader.ReadUInt64()), HeadHash.Read(reader.ReadByteString()));

    /// <summary>Writes epoch, sequence and hash as three elements of an array. The term is not among them.</summary>
    public void Write(CborWriter writer)
    {
        Span<byte> hash = stackalloc byte[HeadHash.Length];
        Hash.Write(hash);
        writer.WriteUInt64(Position.Epoch);
        writer.WriteUInt64(Position.Sequence);
        writer.WriteByteString(hash);
    }

    /// <summary>Reads the bytes that <see cref="AppendTermTo"/> has added. Returns 0 if there are none.</summary>
    public static uint ReadTerm(ReadOnlySpan<byte> rest) => rest.Length == sizeof(uint) ? BinaryPrimitives.ReadUInt32BigEndian(rest) : 0;

    /// <summary>Puts the term after a CBOR array.</summary>
    public byte[] AppendTermTo(ReadOnlySpan<byte> cbor)
    {
        Span<byte> term = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(term, Term);
        return [.. cbor, .. term];
    }

    /// <summary>Returns EPOCH/SEQUENCE/TERM/HASH.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Position.Epoch}/{Position.Sequence}/{Term}/{Hash.Left:x32}{Hash.Right:x32}");
}
