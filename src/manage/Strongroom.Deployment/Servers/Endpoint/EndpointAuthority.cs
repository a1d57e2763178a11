using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Kms;

namespace Strongroom.Deployment.Servers.Endpoint;

/// <summary>The CA of the endpoint's certificate. All machines share it, so clients need only one CA file.</summary>
internal sealed class EndpointAuthority(EndpointFiles files)
{
    private const int Years = 10;

    /// <summary>The certificate and the private key in PEM. Null if there is no CA yet.</summary>
    public string? Pem => Setting.Read(files.Records.Read(), Setting.EndpointAuthority);

    /// <summary>Whether this CA has signed the endpoint's present certificate.</summary>
    public bool IsInUse
    {
        get
        {
            using var own = X509Certificate2.CreateFromPem(Pem);
            using var trusted = X509Certificate2.CreateFromPem(files.ReadAuthority());
            return own.GetPublicKey().AsSpan().SequenceEqual(trusted.GetPublicKey());
        }
    }

    /// <summary>Returns the fingerprint as <c>openssl x509 -fingerprint -sha256</c> prints it.</summary>
    public static string FingerprintOf(string authority)
    {
        using var certificate = X509Certificate2.CreateFromPem(authority);
        return BitConverter.ToString(certificate.GetCertHash(HashAlgorithmName.SHA256)).Replace('-', ':');
    }

    /// <summary>Creates the CA if there is none, and renews one that ends within a year. The endpoint's certificate can't outlast its CA.</summary>
    public void Prepare(DateTimeOffset now)
    {
        var present = KeepIfUsable(Pem);
        var needsChange = present is null || RenewIfDue(present, now) != present;
        if (needsChange)
        {
            ChangeStoredCa(stored => RenewIfDue(ChooseCa(stored), now));
        }

        string ChooseCa(string? stored) => KeepIfUsable(stored) ?? KeepIfUsable(files.ReadCustomerAuthority()) ?? GenerateFirst(now);
    }

    /// <summary>Creates a CA with a new key. It replaces the present one, also on the other servers of the KMS.</summary>
    public void Create(DateTimeOffset now) =>
        ChangeStoredCa(text => GenerateCa(text is null ? AuthorityGeneration.FirstName : AuthorityGeneration.NameAfter(text), now));

    /// <summary>Returns a new CA in the form of <see cref="Pem"/>, and does not store it.</summary>
    public static string GenerateFirst(DateTimeOffset now) => GenerateCa(AuthorityGeneration.FirstName, now);

    private static string GenerateCa(string name, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA384);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var certificate = request.CreateSelfSigned(now.AddMinutes(-5), now.AddYears(Years));
        return certificate.ExportCertificatePem() + "\n" + key.ExportPkcs8PrivateKeyPem() + "\n";
    }

    /// <summary>Issues the endpoint's certificate (RFC 5280, RFC 9525), and gives clients the CA's certificate. </summary>
    /// <param name="names">Other DNS names and IP addresses with which clients connect to the endpoint.</param>
    public void Issue(IPAddress address, IReadOnlyList<string> names, DateTimeOffset now)
    {
        // A restored endpoint needs a certificate before its KMS has read the CA. A throwaway CA signs that one.
        var caPem = Pem ?? GenerateFirst(now);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var certificate = SignCertificate(caPem, key, address, names, now);
        files.WriteIssued(caPem[..StartOfKey(caPem)], key.ExportPkcs8PrivateKeyPem() + "\n", certificate);
        if (files.HasRsaCertificate || ServiceSettings.Find(files.Records, ServiceSettings.Kmip) is not null)
        {
            IssueRsa(caPem, address, names, now);
        }
    }

    /// <summary>Issues the additional RSA certificate for KMIP, if KMIP is on and lacks it.</summary>
    public void AddRsa(EndpointRecord endpoint, DateTimeOffset now)
    {
        var lacksCertificate = !files.HasRsaCertificate && !files.HasInstalledCertificate;
        if (lacksCertificate && files.AddressOf(ServiceSettings.Kmip) is not null && files.HasAuthority && IsInUse)
        {
            using var authority = X509Certificate2.CreateFromPem(Pem);
            if (authority.NotBefore <= now && now < authority.NotAfter)
            {
                IssueRsa(Pem!, endpoint.Listens.Address, endpoint.AllNames, now);
            }
        }
    }

    /// <summary>Whether an operator has installed a certificate for this address.</summary>
    public bool HasInstalled(string address)
    {
        using var installed = files.HasInstalledCertificate ? X509Certificate2.CreateFromPem(files.ReadCertificate()) : null;
        return installed?.MatchesHostname(address) == true;
    }

    /// <summary>Replaces the endpoint's certificate with one from another CA. Clients keep trusting the built-in CA
    /// too, because other machines may still have its certificates.</summary>
    public void Install(OwnCertificate own) => files.WriteInstalled(own, alsoTrusted: Pem is { } caPem ? caPem[..StartOfKey(caPem)] : "");

    private void IssueRsa(string caPem, IPAddress address, IEnumerable<string> names, DateTimeOffset now)
    {
        using var key = RSA.Create(2048);
        files.WriteRsaCertificate(SignCertificate(caPem, key, address, names, now) + key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    private static string SignCertificate(string caPem, AsymmetricAlgorithm key, IPAddress address, IEnumerable<string> names, DateTimeOffset now)
    {
        using var authority = X509Certificate2.CreateFromPem(caPem, caPem);
        using var ec = authority.GetECDsaPrivateKey();
        using var rsa = authority.GetRSAPrivateKey();
        var request = new CertificateRequest(new X500DistinguishedName($"CN={address}"), new PublicKey(key), HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(AlternativeNames(names.Prepend(address.ToString())));
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: false, hasPathLengthConstraint: false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], critical: false)); // serverAuth
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, includeKeyIdentifier: true, includeIssuerAndSerial: false)
        );
        var ends = now.AddYears(Years) < authority.NotAfter ? now.AddYears(Years) : authority.NotAfter;
        var begins = now.AddMinutes(-5) > authority.NotBefore ? now.AddMinutes(-5) : authority.NotBefore;
        var signer = ec is null ? X509SignatureGenerator.CreateForRSA(rsa!, RSASignaturePadding.Pkcs1) : X509SignatureGenerator.CreateForECDsa(ec);
        using var certificate = request.Create(authority.SubjectName, signer, begins, ends, CertificateSerial.Generate());
        return certificate.ExportCertificatePem() + "\n";
    }

    // Returns caPem, or null if the CA lacks an extension that is needed to issue certificates. Such a CA has no
    // clients, so it may be replaced.
    private static string? KeepIfUsable(string? caPem)
    {
        using var authority = caPem is null ? null : X509Certificate2.CreateFromPem(caPem);
        var isCa = authority?.Extensions.Any(extension => extension is X509BasicConstraintsExtension { CertificateAuthority: true }) == true;
        return isCa && authority!.Extensions.Any(extension => extension is X509SubjectKeyIdentifierExtension) ? caPem : null;
    }

    private static int StartOfKey(string caPem) => caPem.LastIndexOf("-----BEGIN ", StringComparison.Ordinal);

    private static string RenewIfDue(string caPem, DateTimeOffset now)
    {
        using var certificate = X509Certificate2.CreateFromPem(caPem);
        if (certificate.NotAfter >= now.AddYears(1))
        {
            return caPem;
        }

        using var authority = X509Certificate2.CreateFromPem(caPem, caPem);
        return RootRenewal.Extend(authority, now.AddYears(Years)).Trim() + "\n" + caPem[StartOfKey(caPem)..];
    }

    private void ChangeStoredCa(Func<string?, string> change) =>
        files.Records.Change(all => Setting.Write(all, Setting.EndpointAuthority, change(Setting.Read(all, Setting.EndpointAuthority))));

    private static X509Extension AlternativeNames(IEnumerable<string> names)
    {
        var builder = new SubjectAlternativeNameBuilder();
        foreach (var name in names.Distinct())
        {
            if (IPAddress.TryParse(name, out var address))
            {
                builder.AddIpAddress(address);
            }
            else
            {
                builder.AddDnsName(name);
            }
        }

        return builder.Build();
    }
}
