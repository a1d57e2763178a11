using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Audit;
using Strongroom.HsmHost.RootsOfTrust.Tpm;

namespace Strongroom.HsmHost.Identity;

/// <summary>
/// The P-384 key pair that an HSM generates when it is created, and the two certificates that the hardware ceremony issues for it. With
/// them, the owner's and the manufacturer's root each confirm that the key belongs to one of their HSMs.
/// In software, this proves that the ceremony was held with this state directory. It does not prove that hardware protects the key
/// (docs/security/threat-model.md).
/// </summary>
internal sealed class HardwareIdentity(StateDirectory state, EvpKey key) : IDisposable
{
    private const string KeyItem = "identity-key.sealed";
    private const string Description = "2.5.4.13"; // X.520
    private const string FipsModulePrefix = "FIPS module ";

    /// <summary>The file with the request for the ceremony. Public.</summary>
    public const string RequestItem = "identity.csr";

    /// <summary>The file with the owner's certificate. Public.</summary>
    public const string OwnerItem = "owner-hardware.crt";

    /// <summary>The file with the manufacturer's certificate. Public.</summary>
    public const string ManufacturerItem = "manufacturer-hardware.crt";

    public IdentitySigner AuditSigner => new(key);

    /// <summary>The public key as SubjectPublicKeyInfo.</summary>
    public byte[] PublicKey => key.SubjectPublicKeyInfo();

    /// <summary>The request for the ceremony, in PEM.</summary>
    public string Request => state.ReadText(RequestItem);

    /// <summary>The owner's certificate in PEM. Empty before the ceremony.</summary>
    public string OwnerCertificate => state.ReadText(OwnerItem);

    /// <summary>The manufacturer's certificate in PEM. Empty before the ceremony.</summary>
    public string ManufacturerCertificate => state.ReadText(ManufacturerItem);

    public bool IsCertified => state.Has(OwnerItem) && state.Has(ManufacturerItem);

    public void RequireCertified()
    {
        if (!IsCertified)
        {
            throw new IdentityException("this HSM has no hardware certificates yet; hold the ceremony first");
        }
    }

    /// <summary>Returns the common name in the hardware certificates of an HSM.</summary>
    public static string NameOf(string hsm) => $"HSM:{hsm}";

    /// <summary>Whether a hardware certificate in PEM says that its HSM was created with a FIPS provider.</summary>
    public static bool NamesFipsModule(string certificate)
    {
        using var parsed = X509Certificate2.CreateFromPem(certificate);
        return parsed.SubjectName.EnumerateRelativeDistinguishedNames().Any(IsFipsModule);

        static bool IsFipsModule(X500RelativeDistinguishedName name) =>
            !name.HasMultipleElements
            && name.GetSingleElementType().Value == Description
            && name.GetSingleElementValue()?.StartsWith(FipsModulePrefix, StringComparison.Ordinal) == true;
    }

    /// <summary>Generates the key pair. This happens only when the HSM is created.</summary>
    public static HardwareIdentity Create(StateDirectory state, RootKey root)
    {
        var key = EvpKey.GenerateEc(EcCurve.P384);
        using (var encoded = key.ToPkcs8())
        {
            state.WriteSealed(root, KeyItem, encoded.Span);
        }

        var name = new X500DistinguishedNameBuilder();
        name.AddCommonName(NameOf(state.Hsm.Hsm));

        // The identity CAs copy only a request's subject and key. So the TPM and the FIPS module go into the subject.
        if (RootFile.Find(state.Path)?.Tpm is { } tpm)
        {
            name.Add(Description, $"TPM key SHA-256 {Convert.ToHexStringLower(SHA256.HashData(TpmIdentity.PublicKey(tpm, state.Hsm.Hsm)))}");
        }

        if (state.Hsm.Fips is { } fips)
        {
            name.Add(Description, FipsModulePrefix + fips.Describe());
        }

        name.AddOrganizationalUnitName("HSM identity");
        name.AddOrganizationName("Strongroom");
        var signatures = new KeySignatures(key);
        var request = new CertificateRequest(name.Build(), signatures.PublicKey, signatures.Hash);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: true, pathLengthConstraint: 0, critical: true)
        );
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        state.WriteText(RequestItem, Pem.Request(request.CreateSigningRequest(signatures)));
        return new HardwareIdentity(state, key);
    }

    /// <exception cref="StateException">The key's file is missing or damaged.</exception>
    public static HardwareIdentity Open(StateDirectory state, RootKey root)
    {
        using var encoded = state.ReadSealed(root, KeyItem);
        return new HardwareIdentity(state, EvpKey.FromPkcs8(encoded.Span) ?? throw new StateException($"{KeyItem} holds no key"));
    }

    /// <exception cref="IdentityException">The certificates do not fit this HSM or each other, or the HSM already has certificates.</exception>
    public void Install(string ownerPem, string manufacturerPem, DateTimeOffset now)
    {
        if (IsCertified)
        {
            throw new IdentityException("this HSM already has its hardware certificates");
        }

        var (owner, manufacturer) = Check(ownerPem, manufacturerPem, now);

        // The owner's certificate is written last, because commands repeat the ceremony only if it is missing.
        state.WriteText(ManufacturerItem, manufacturer);
        state.WriteText(OwnerItem, owner);
    }

    /// <summary>Checks two certificates from the ceremony, and returns them in the form in which they are stored.</summary>
    /// <exception cref="IdentityException">The certificates do not fit this HSM or each other.</exception>
    public (string Owner, string Manufacturer) Check(string ownerPem, string manufacturerPem, DateTimeOffset now)
    {
        using var owner = Pem.OneCertificate(ownerPem, "the owner's hardware certificate");
        using var manufacturer = Pem.OneCertificate(manufacturerPem, "the manufacturer's hardware certificate");
        Check(owner, "the owner's hardware certificate", now);
        Check(manufacturer, "the manufacturer's hardware certificate", now);
        if (!owner.SubjectName.RawData.AsSpan().SequenceEqual(manufacturer.SubjectName.RawData) || KeyIdentifier(owner) != KeyIdentifier(manufacturer))
        {
            throw new IdentityException(
                "the two hardware certificates differ in subject or subject key identifier, so one HSM certificate can't be valid under both"
            );
        }

        if (owner.IssuerName.RawData.AsSpan().SequenceEqual(manufacturer.IssuerName.RawData))
        {
            throw new IdentityException("both hardware certificates are by the same root");
        }

        return (Pem.Certificate(owner), Pem.Certificate(manufacturer));
    }

    /// <summary>
    /// Writes both certificates into the folder of the audit log, so that anybody who has a copy of the folder can verify it. They are
    /// written only if they have changed, because the disk may be full.
    /// </summary>
    public void CopyCertificatesTo(string auditFolder)
    {
        var path = Path.Combine(auditFolder, LogFiles.Certificates);
        var text = Encoding.UTF8.GetBytes($"{OwnerCertificate}\n{ManufacturerCertificate}");
        if (!File.Exists(path) || !File.ReadAllBytes(path).AsSpan().SequenceEqual(text))
        {
            StateFile.Write(path, text);
        }
    }

    /// <summary>Creates a certificate that states that this HSM made or holds a cluster's key pair. It is valid under both roots.</summary>
    public X509Certificate2 Certify(X500DistinguishedName subject, PublicKey clusterKey, DateTimeOffset now) =>
        Certify(subject, clusterKey, OwnerCertificate, ManufacturerCertificate, now);

    /// <summary>Certifies a cluster's key under the given hardware certificates, which need not be installed.</summary>
    public X509Certificate2 Certify(X500DistinguishedName subject, PublicKey clusterKey, string ownerPem, string manufacturerPem, DateTimeOffset now)
    {
        using var owner = Pem.OneCertificate(ownerPem, OwnerItem);
        using var manufacturer = Pem.OneCertificate(manufacturerPem, ManufacturerItem);
        var signatures = new KeySignatures(key);
        var request = new CertificateRequest(subject, clusterKey, signatures.Hash);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(certificateAuthority: false, hasPathLengthConstraint: false, pathLengthConstraint: 0, critical: true)
        );
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(clusterKey, critical: false));
        if (owner.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault() is { } identifier)
        {
            request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(identifier));
        }

        Span<byte> serial = stackalloc byte[16];
        RandomSource.Fill(serial);
        serial[0] = (byte)((serial[0] & 0x7F) | 0x40); // Make the serial number positive, and always 16 bytes long (RFC 5280 4.1.2.2).
        var notAfter = owner.NotAfter < manufacturer.NotAfter ? owner.NotAfter : manufacturer.NotAfter;

        // The certificate must begin before it ends, even if the hardware certificates have expired. Such an HSM must
        // still be able to adopt the cluster's next key.
        var backdated = now.AddMinutes(-5);
        var notBefore = backdated < notAfter ? backdated : new DateTimeOffset(notAfter).AddMinutes(-5);
        return request.Create(owner.SubjectName, signatures, notBefore, notAfter, serial);
    }

    public void Dispose() => key.Dispose();

    private void Check(X509Certificate2 certificate, string what, DateTimeOffset now)
    {
        if (!certificate.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(key.SubjectPublicKeyInfo()))
        {
            throw new IdentityException($"{what} is for another key than this HSM's");
        }

        if (certificate.Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault() is not { CertificateAuthority: true })
        {
            throw new IdentityException($"{what} lacks CA:TRUE, so nothing that it signs would be valid");
        }

        if (now < certificate.NotBefore || now > certificate.NotAfter)
        {
            throw new IdentityException($"{what} is not valid now");
        }
    }

    private static string? KeyIdentifier(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault()?.SubjectKeyIdentifier;
}
