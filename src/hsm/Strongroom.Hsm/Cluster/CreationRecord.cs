using System.Formats.Cbor;

namespace Strongroom.Hsm.Cluster;

/// <summary>The properties of a cluster that are fixed when it is created: <c>[1, mode, created (Unix ms)]</c> under <c>cluster</c>.</summary>
internal sealed record CreationRecord(ClusterMode Mode, DateTimeOffset Created)
{
    public const string Path = "cluster";

    private const int Format = 1;

    public byte[] Write()
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(3);
        writer.WriteInt32(Format);
        writer.WriteInt32((int)Mode);
        writer.WriteInt64(Created.ToUnixTimeMilliseconds());
        writer.WriteEndArray();
        return writer.Encode();
    }

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static CreationRecord Read(ReadOnlyMemory<byte> content)
    {
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            if (reader.ReadStartArray() != 3 || reader.ReadInt32() != Format)
            {
                throw new FormatException("The cluster's record has a format that this version does not know.");
            }

            return new CreationRecord((ClusterMode)reader.ReadInt32(), DateTimeOffset.FromUnixTimeMilliseconds(reader.ReadInt64()));
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException or ArgumentException)
        {
            throw new FormatException($"The cluster's record can't be read: {broken.Message}", broken);
        }
    }
}
