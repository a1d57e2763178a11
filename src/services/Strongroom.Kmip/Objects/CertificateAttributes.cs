using System.Security.Cryptography.X509Certificates;
using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Objects;

/// <summary>The attributes that describe a certificate. A client can set them only with the object.</summary>
internal static class CertificateAttributes
{
    // With these limits, the parts of both names fit into the attributes of an object.
    private const int MaxParts = 24;
    private const int MaxPartSize = 256;

    // In the order of their tags, which begin with CertificateSubjectCN and with CertificateIssuerCN.
    private static readonly (string Name, string Oid)[] Parts =
    [
        ("CN", "2.5.4.3"),
        ("O", "2.5.4.10"),
        ("OU", "2.5.4.11"),
        ("Email", "1.2.840.113549.1.9.1"),
        ("C", "2.5.4.6"),
        ("ST", "2.5.4.8"),
        ("L", "2.5.4.7"),
        ("UID", "0.9.2342.19200300.100.1.1"),
        ("Serial Number", "2.5.4.5"),
        ("Title", "2.5.4.12"),
        ("DC", "0.9.2342.19200300.100.1.25"),
        ("DN Qualifier", "2.5.4.46"),
    ];

    public static IEnumerable<AttributeRule> Rules =>
        [
            new(CertificateType, ItemType.Enumeration, Settable.AtCreation),
            new(CertificateLength, ItemType.Integer, Settable.AtCreation),
            new(DigitalSignatureAlgorithm, ItemType.Enumeration, Settable.AtCreation, IsMultiple: true),
            Structure(CertificateIdentifier, Issuer, SerialNumber),
            Structure(CertificateSubject, CertificateSubjectDistinguishedName, CertificateSubjectAlternativeName),
            Structure(CertificateIssuer, CertificateIssuerDistinguishedName, CertificateIssuerAlternativeName),
            Structure(X509CertificateIdentifier, IssuerDistinguishedName, CertificateSerialNumber) with
            {
                Name = "X.509 Certificate Identifier",
            },
            Structure(X509CertificateSubject, SubjectDistinguishedName, SubjectAlternativeName) with
            {
                Name = "X.509 Certificate Subject",
            },
            Structure(X509CertificateIssuer, IssuerDistinguishedName, IssuerAlternativeName) with
            {
                Name = "X.509 Certificate Issuer",
            },
            .. RulesOfParts(CertificateSubjectCN, "Certificate Subject"),
            .. RulesOfParts(CertificateIssuerCN, "Certificate Issuer"),
        ];

    /// <summary>Sets a certificate's type, its length, and the parts of its subject and issuer names.</summary>
    /// <remarks>Throws if a different type or length is already set.</remarks>
    public static void Derive(AttributeSet attributes, Ttlv certificate)
    {
        var value = certificate.Require(CertificateValue, ItemType.ByteString).Bytes;
        attributes.SetOrRequireSame(certificate.Require(CertificateType, ItemType.Enumeration));
        attributes.SetOrRequireSame(Ttlv.Of(CertificateLength, value.Length));
        var parts = ReadNames(value.Span);
        Array.ForEach(parts, part => attributes.Remove(part.Tag));
        Array.ForEach(parts, attributes.Add);
    }

    private static AttributeRule Structure(KmipTag tag, params KmipTag[] fields) =>
        new(tag, ItemType.Structure, Settable.AtCreation, IsMultiple: false, fields);

    private static IEnumerable<AttributeRule> RulesOfParts(KmipTag first, string prefix) =>
        Parts.Select(
            (part, index) => new AttributeRule(first + index, ItemType.TextString, Settable.AtCreation, IsMultiple: true) { Name = $"{prefix} {part.Name}" }
        );

    private static Ttlv[] ReadNames(ReadOnlySpan<byte> value)
    {
        try
        {
            using var certificate = X509CertificateLoader.LoadCertificate(value);
            return [.. PartsOf(certificate.SubjectName, CertificateSubjectCN), .. PartsOf(certificate.IssuerName, CertificateIssuerCN)];
        }
        catch (System.Security.Cryptography.CryptographicException)
        {
            // The server does not need to understand a certificate in order to return it.
            return [];
        }
    }

    // Returns the known parts of a name (CN, O, …). A part's tag is `first` plus the part's index in Parts.
    private static IEnumerable<Ttlv> PartsOf(X500DistinguishedName name, KmipTag first) =>
        from part in name.EnumerateRelativeDistinguishedNames(reversed: false).Take(MaxParts)
        where !part.HasMultipleElements
        let index = Array.FindIndex(Parts, known => known.Oid == part.GetSingleElementType().Value)
        where index >= 0
        let value = Ttlv.Of(first + index, part.GetSingleElementValue() ?? "")
        where value.Bytes.Length is > 0 and <= MaxPartSize
        select value;
}
