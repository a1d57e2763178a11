using System.Globalization;
using Strongroom.Store;

namespace Strongroom.Hsm.Mtls;

/// <summary>The record of a trust anchor for client certificates: <c>[1, certificates (PEM)]</c> under <c>anchors/</c> and its reference.</summary>
internal static class TrustAnchorRecord
{
    public const string Prefix = "anchors/";

    private const int Format = 1;

    public static string PathOf(int reference) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{reference}");

    public static int ReferenceOf(string path) => int.Parse(path.AsSpan(Prefix.Length), CultureInfo.InvariantCulture);

    public static byte[] Write(ClientTrustAnchor anchor) => RecordCbor.Write(length: 2, Format, writer => writer.WriteTextString(anchor.Certificates));

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static ClientTrustAnchor Read(string path, ReadOnlyMemory<byte> content) =>
        RecordCbor.Read(path, content, length: 2, Format, reader => new ClientTrustAnchor(ReferenceOf(path), reader.ReadTextString()));
}
