using System.Formats.Cbor;

namespace Strongroom.Hsm.Cluster;

/// <summary>
/// A setting that the cluster's machines share, such as the place of backups: <c>[1, content]</c> under <c>shared/</c> and its name. The HSM reads the
/// content only to decide whether a change needs approvals.
/// </summary>
/// <param name="Content">Empty stands for a deleted record.</param>
public sealed record SharedRecord(string Name, ReadOnlyMemory<byte> Content)
{
    internal const string Prefix = "shared/";

    /// <summary>The cluster's record format from which these records can be written.</summary>
    internal const int Form = 8;

    private const int Format = 1;

    internal byte[] Write()
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(2);
        writer.WriteInt32(Format);
        writer.WriteByteString(Content.Span);
        writer.WriteEndArray();
        return writer.Encode();
    }

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    internal static SharedRecord Read(string path, ReadOnlyMemory<byte> content)
    {
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            return reader.ReadStartArray() == 2 && reader.ReadInt32() == Format
                ? new SharedRecord(path[Prefix.Length..], reader.ReadByteString())
                : throw new FormatException($"{path} has a format that this version does not know.");
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException)
        {
            throw new FormatException($"{path} can't be read: {broken.Message}", broken);
        }
    }
}
