using System.Formats.Asn1;

namespace Strongroom.KeyFiles;

/// <summary>Recognizes an ASN.1 structure by the types of its fields.</summary>
internal static class DerFormats
{
    private const byte Integer = 2;
    private const byte Bits = 3;
    private const byte Octets = 4;
    private const byte Oid = 6;
    private const byte Sequence = 0x30;
    private const byte Tagged = 0xA0;
    private const int MaxFields = 10;

    /// <summary>Whether a file begins like DER. The first byte is not enough: the SEQUENCE tag is also ASCII "0".</summary>
    public static bool IsBinary(ReadOnlySpan<byte> file) =>
        file is [Sequence, >= 0x80, ..] or [Sequence, _, Integer or Oid, ..] or [Sequence, _, Sequence, _, Oid, ..];

    /// <exception cref="AsnContentException">The structure is damaged.</exception>
    public static DerFormat Recognize(ReadOnlyMemory<byte> der) =>
        ReadFieldTags(der) switch
        {
            [Integer, Sequence, Octets, ..] => DerFormat.Pkcs8,
            [Integer, Sequence] or [Integer, Sequence, Sequence] => DerFormat.Pkcs12,
            [Integer, Octets, ..] => DerFormat.Sec1,
            [Integer, Integer, ..] and { Length: >= 9 } => DerFormat.Pkcs1,
            [Integer, Integer, Integer, Integer, Integer, Integer] => DerFormat.Dsa,
            [Sequence, Octets] => DerFormat.EncryptedPkcs8,
            [Sequence, Bits] => DerFormat.PublicKey,
            // DH parameters have the same fields, but their second number is 2 or 5.
            [Integer, Integer] when ReadFields(der)[1].Span is not [_, 1, 2 or 5] => DerFormat.Pkcs1PublicKey,
            [Oid, Tagged] => DerFormat.Pkcs7,

            // Requests and CRLs have the same outer fields, so the signed part decides.
            [Sequence, Sequence, Bits] when IsCertificateBody(ReadFields(der)[0]) => DerFormat.Certificate,
            _ => DerFormat.Other,
        };

    // A certificate's signed part begins with its tagged version. Version 1 omits that, and begins with the serial.
    private static bool IsCertificateBody(ReadOnlyMemory<byte> signedPart) =>
        ReadFieldTags(signedPart) is [Tagged, ..] or [Integer, Sequence, Sequence, Sequence, ..];

    /// <summary>Returns the first fields of a sequence.</summary>
    public static List<ReadOnlyMemory<byte>> ReadFields(ReadOnlyMemory<byte> der)
    {
        List<ReadOnlyMemory<byte>> fields = [];
        var reader = new AsnReader(der, AsnEncodingRules.BER).ReadSequence();
        while (reader.HasData && fields.Count < MaxFields)
        {
            fields.Add(reader.ReadEncodedValue());
        }

        return fields;
    }

    private static byte[] ReadFieldTags(ReadOnlyMemory<byte> der) => [.. ReadFields(der).Select(field => field.Span[0])];
}
