using Strongroom.Store;

namespace Strongroom.Hsm.Membership;

/// <summary>The certificate's record: <c>[1, encrypted private key, certificate PEM, customer's CA PEM]</c>.</summary>
internal static class CertificateRecord
{
    public const string Path = "certificate";

    private const int Format = 1;

    public static byte[] Write(ClusterCertificate certificate) => RecordCbor.Write(length: 4, Format, writer =>
        {
            writer.WriteByteString(certificate.SealedKey.Span);
            writer.WriteTextString(certificate.Certificate);
            writer.WriteTextString(certificate.CustomerCa);
        });

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static ClusterCertificate Read(ReadOnlyMemory<byte> content) =>
        RecordCbor.Read("The cluster's certificate", content, length: 4, Format, reader => new ClusterCertificate(
            SealedKey: reader.ReadByteString(),
            Certificate: reader.ReadTextString(),
            CustomerCa: reader.ReadTextString()
        ));
}
