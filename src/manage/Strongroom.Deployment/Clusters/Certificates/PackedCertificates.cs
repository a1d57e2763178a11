using System.Formats.Asn1;
using System.IO.Compression;
using System.Security.Cryptography;

namespace Strongroom.Deployment.Clusters.Certificates;

/// <summary>A list of certificates that fits into a request for approvals: their DER forms, compressed with Deflate, in Base64.</summary>
internal static class PackedCertificates
{
    private const string Prefix = "certificates ";
    private const int MaxBytes = 64 << 10;

    public static bool IsPacked(string text) => text.StartsWith(Prefix, StringComparison.Ordinal);

    public static string Pack(IEnumerable<string> certificates)
    {
        using var packed = new MemoryStream();
        using (var deflate = new DeflateStream(packed, CompressionLevel.SmallestSize))
        {
            foreach (var pem in certificates)
            {
                deflate.Write(Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data]));
            }
        }

        return Prefix + Convert.ToBase64String(packed.ToArray());
    }

    /// <returns>Each certificate in PEM.</returns>
    /// <exception cref="RefusalException">The text is not a result of <see cref="Pack"/>, or has another number of certificates.</exception>
    public static string[] Unpack(string text, int count)
    {
        try
        {
            var compressed = Convert.FromBase64String(IsPacked(text) ? text[Prefix.Length..] : "");
            using var deflate = new DeflateStream(new MemoryStream(compressed), CompressionMode.Decompress);
            var buffer = new byte[MaxBytes];
            var length = deflate.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
            var reader = new AsnReader(buffer.AsMemory(0, length), AsnEncodingRules.DER);
            string ReadNextAsPem() => PemEncoding.WriteString("CERTIFICATE", reader.ReadEncodedValue().Span) + "\n";
            string[] certificates = [.. Enumerable.Range(0, count).Select(_ => ReadNextAsPem())];
            reader.ThrowIfNotEmpty();
            return certificates;
        }
        catch (Exception broken) when (broken is FormatException or InvalidDataException or AsnContentException)
        {
            throw new RefusalException(
                "The request does not have the certificates that its text names.",
                "Reject it, and repeat the command that opened it.",
                broken
            );
        }
    }
}
