using System.Formats.Cbor;

namespace Strongroom.Hsm.Membership;

/// <summary>The next TLS key, until it has its certificate: <c>[1, encrypted private key]</c> under <c>next-tls-key</c>.</summary>
internal sealed record NextKeyRecord(ReadOnlyMemory<byte> SealedKey)
{
    public const string Path = "next-tls-key";

    private const int Format = 1;

    public byte[] Write()
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(2);
        writer.WriteInt32(Format);
        writer.WriteByteString(SealedKey.Span);
        writer.WriteEndArray();
        return writer.Encode();
    }

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static NextKeyRecord Read(ReadOnlyMemory<byte> content)
    {
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            return reader.ReadStartArray() == 2 && reader.ReadInt32() == Format
                ? new NextKeyRecord(reader.ReadByteString())
                : throw new FormatException($"{Path} has a format that this version does not know.");
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException)
        {
            throw new FormatException($"{Path} can't be read: {broken.Message}", broken);
        }
    }
}
