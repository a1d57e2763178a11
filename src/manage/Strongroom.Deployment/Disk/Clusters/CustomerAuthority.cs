using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>The customer's own CA, which signs the certificates of clusters. It consists of customerCA.crt and customerCA.key in a folder.</summary>
public sealed class CustomerAuthority(string folder)
{
    private const int ValidYears = 10;
    public string CertificateFile => Path.Combine(folder, "customerCA.crt");

    public string KeyFile => Path.Combine(folder, "customerCA.key");

    public bool Exists => File.Exists(CertificateFile) && File.Exists(KeyFile);

    /// <param name="passphrase">Encrypts the CA's key (PKCS #8, PBKDF2). If it is empty, the key is not encrypted. Use that only for development.</param>
    public void CreateMissing(DateTimeOffset now, string name, ReadOnlySpan<byte> passphrase = default)
    {
        if (Exists)
        {
            return;
        }

        Directory.CreateDirectory(folder, PrivateFile.OwnerOnlyDirectory);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA384);
        CeremonyRoots.AddCaExtensions(request, pathLength: null);
        using var certificate = request.CreateSelfSigned(now.AddMinutes(-5), now.AddYears(ValidYears));
        PrivateFile.Write(KeyFile, AuthorityKeyFile.Export(key, passphrase));
        PrivateFile.Write(CertificateFile, certificate.ExportCertificatePem() + "\n", PrivateFile.Everyone);
    }

    /// <param name="requestPem">The request (PKCS #10). Only its name and key are used.</param>
    /// <param name="passphrase">The passphrase of the CA's key; empty if the key is not encrypted.</param>
    /// <returns>The certificate in PEM.</returns>
    /// <exception cref="RefusalException">The CA's key can't be opened.</exception>
    public string SignCluster(string requestPem, ReadOnlySpan<byte> passphrase, DateTimeOffset now)
    {
        var csr = CertificateRequest.LoadSigningRequestPem(requestPem, HashAlgorithmName.SHA256);
        return Issue(new CertificateRequest(csr.SubjectName, csr.PublicKey, HashAlgorithmName.SHA256), passphrase, now);
    }

    /// <summary>Extends the CA if needed, then issues a new cluster certificate with the same name and key.</summary>
    /// <inheritdoc cref="SignCluster" path="/returns"/>
    internal string Renew(string certificatePem, ReadOnlySpan<byte> passphrase, DateTimeOffset now)
    {
        using (var authority = LoadWithPrivateKey(passphrase))
        {
            if (authority.NotAfter < now.AddYears(ValidYears))
            {
                PrivateFile.Write(CertificateFile, RootRenewal.Extend(authority, now.AddYears(ValidYears)), PrivateFile.Everyone);
            }
        }

        using var present = X509Certificate2.CreateFromPem(certificatePem);
        return Issue(new CertificateRequest(present.SubjectName, present.PublicKey, HashAlgorithmName.SHA256), passphrase, now);
    }

    public bool HasCertificate => File.Exists(CertificateFile);

    public string ReadCertificate() => File.ReadAllText(CertificateFile);

    /// <summary>Lets only the owner read a key that openssl has written.</summary>
    public void ProtectKey() => File.SetUnixFileMode(KeyFile, PrivateFile.OwnerOnly);

    private string Issue(CertificateRequest request, ReadOnlySpan<byte> passphrase, DateTimeOffset now)
    {
        using var authority = LoadWithPrivateKey(passphrase);
        using var rsa = authority.GetRSAPrivateKey();
        using var ec = authority.GetECDsaPrivateKey();
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], critical: false)); // serverAuth
        var hasKeyId = authority.Extensions.Any(extension => extension is X509SubjectKeyIdentifierExtension);
        var issuerId = X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, hasKeyId, includeIssuerAndSerial: false);
        request.CertificateExtensions.Add(issuerId);
        var signer = RootRenewal.SignerOf(authority, rsa, ec);

        // The certificate's validity must lie within the CA's.
        var notBefore = now.AddMinutes(-5) > authority.NotBefore ? now.AddMinutes(-5) : authority.NotBefore;
        var notAfter = now.AddYears(ValidYears) < authority.NotAfter ? now.AddYears(ValidYears) : authority.NotAfter;
        using var certificate = request.Create(authority.SubjectName, signer, notBefore, notAfter, CertificateSerial.Generate());
        return certificate.ExportCertificatePem() + "\n";
    }

    private X509Certificate2 LoadWithPrivateKey(ReadOnlySpan<byte> passphrase)
    {
        try
        {
            using var certificate = X509CertificateLoader.LoadCertificateFromFile(CertificateFile);
            using var rsaPublicKey = certificate.GetRSAPublicKey();
            using var key = rsaPublicKey is null ? (AsymmetricAlgorithm)ECDsa.Create() : RSA.Create();
            var pem = File.ReadAllText(KeyFile);
            AuthorityKeyFile.Import(key, pem, passphrase);
            return key is RSA rsaKey ? certificate.CopyWithPrivateKey(rsaKey) : certificate.CopyWithPrivateKey((ECDsa)key);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new RefusalException($"The CA's key {KeyFile} can't be opened: {error.Message}", inner: error);
        }
    }
}
