using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Ceremony;
using Strongroom.Deployment.Certificates;
using Strongroom.Kms;

namespace Strongroom.Deployment.Endpoint;

/// <summary>
/// The CA that signs the endpoint's certificate. It is stored in DIR/endpoint, so backups contain it. The servers of one KMS share it, so clients can trust all
/// these endpoints with the same file.
/// </summary>
internal sealed class EndpointAuthority(Layout layout, EndpointFiles files)
{
    private const int Years = 10;

    private string CertificateFile { get; } = Path.Combine(files.Folder, "authority.crt");

    private string KeyFile { get; } = Path.Combine(files.Folder, "authority.key");

    /// <summary>The certificate and the private key in PEM. Null if there is no CA yet.</summary>
    public string? Text
    {
        get
        {
            if (!File.Exists(CertificateFile) || !File.Exists(KeyFile))
            {
                return null;
            }

            using var turn = TakeTurn();
            return File.ReadAllText(CertificateFile).Trim() + "\n" + File.ReadAllText(KeyFile).Trim() + "\n";
        }
    }

    /// <summary>Replaces the CA. Certificates that the previous CA has signed are kept.</summary>
    /// <param name="text">The new CA, in the form of <see cref="Text"/>.</param>
    public void Replace(string text)
    {
        using var turn = TakeTurn();
        var key = text.LastIndexOf("-----BEGIN ", StringComparison.Ordinal);
        PrivateFile.Write(KeyFile, text[key..]);
        PrivateFile.Write(CertificateFile, text[..key], PrivateFile.Everyone);
    }

    /// <summary>
    /// Creates the CA if there is none. In a deployment that quickstart created, the CA of DIR/customer is used, because its clients already know that CA.
    /// </summary>
    public void CreateMissing(DateTimeOffset now)
    {
        if (Text is not null)
        {
            return;
        }

        var (certificateOfCustomer, keyOfCustomer) = (Path.Combine(layout.Customer, "customerCA.crt"), Path.Combine(layout.Customer, "customerCA.key"));
        if (File.Exists(certificateOfCustomer) && File.Exists(keyOfCustomer))
        {
            Replace(File.ReadAllText(certificateOfCustomer).Trim() + "\n" + File.ReadAllText(keyOfCustomer));
            return;
        }

        Create(now);
    }

    /// <summary>Creates a CA with a new key. It replaces the present one, also on the other servers of the KMS.</summary>
    public void Create(DateTimeOffset now)
    {
        var name = Text is { } present ? AuthorityGeneration.NameAfter(present) : AuthorityGeneration.FirstName;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA384);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var certificate = request.CreateSelfSigned(now.AddMinutes(-5), now.AddYears(Years));
        Replace(certificate.ExportCertificatePem() + "\n" + key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    /// <summary>Issues the endpoint's certificate (RFC 5280, RFC 9525), and gives clients the CA's certificate. A CA that ends within a year is renewed first.</summary>
    /// <param name="names">Other DNS names and IP addresses with which clients connect to the endpoint.</param>
    public void Issue(IPAddress address, IEnumerable<string> names, DateTimeOffset now)
    {
        RenewIfEnding(now);
        using var authority = X509Certificate2.CreateFromPemFile(CertificateFile, KeyFile);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={address}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(AlternativeNames(names.Prepend(address.ToString())));
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: false, hasPathLengthConstraint: false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], critical: false)); // serverAuth
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, includeKeyIdentifier: true, includeIssuerAndSerial: false)
        );
        var ends = now.AddYears(Years) < authority.NotAfter ? now.AddYears(Years) : authority.NotAfter;
        using var certificate = request.Create(
            authority,
            now.AddMinutes(-5) > authority.NotBefore ? now.AddMinutes(-5) : authority.NotBefore,
            ends,
            CertificateSerial.Draw()
        );
        PrivateFile.Write(files.Authority, File.ReadAllText(CertificateFile), PrivateFile.Everyone);
        PrivateFile.Write(files.Key, key.ExportPkcs8PrivateKeyPem() + "\n");
        PrivateFile.Write(files.Certificate, certificate.ExportCertificatePem() + "\n", PrivateFile.Everyone);
    }

    // A KMS server must not read the key of one CA with the certificate of another.
    private IDisposable TakeTurn() => FileLock.Take(Path.Combine(files.Folder, "authority.lock"));

    // The endpoint's certificate can't outlast its CA.
    private void RenewIfEnding(DateTimeOffset now)
    {
        using var authority = X509Certificate2.CreateFromPemFile(CertificateFile, KeyFile);
        if (authority.NotAfter < now.AddYears(1))
        {
            PrivateFile.Write(CertificateFile, RootRenewal.Extend(authority, now.AddYears(Years)), PrivateFile.Everyone);
        }
    }

    private static X509Extension AlternativeNames(IEnumerable<string> names)
    {
        var all = new SubjectAlternativeNameBuilder();
        foreach (var name in names.Distinct())
        {
            if (IPAddress.TryParse(name, out var address))
            {
                all.AddIpAddress(address);
            }
            else
            {
                all.AddDnsName(name);
            }
        }

        return all.Build();
    }
}
