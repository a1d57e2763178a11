using System.Formats.Cbor;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// The record of the cluster's certificate: <c>[1, encrypted private key, certificate (PEM), customer's CA (PEM)]</c> under
/// <c>certificate</c>.
/// </summary>
internal static class CertificateRecord
{
    public const string Path = "certificate";

    private const int Format = 1;

    public static byte[] Write(ClusterCertificate certificate)
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(4);
        writer.WriteInt32(Format);
        writer.WriteByteString(certificate.SealedKey.Span);
        writer.WriteTextString(certificate.Certificate);
        writer.WriteTextString(certificate.CustomerCa);
        writer.WriteEndArray();
        return writer.Encode();
    }

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static ClusterCertificate Read(ReadOnlyMemory<byte> content)
    {
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            return reader.ReadStartArray() == 4 && reader.ReadInt32() == Format
                ? new ClusterCertificate(reader.ReadByteString(), reader.ReadTextString(), reader.ReadTextString())
                : throw new FormatException("The cluster's certificate has a format that this version does not know.");
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException or ArgumentException)
        {
            throw new FormatException($"The cluster's certificate can't be read: {broken.Message}", broken);
        }
    }
}
