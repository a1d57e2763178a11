using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.Deployment.Disk.Machines;

/// <summary>
/// The certificates with which HSMs and the members of an etcd that <c>up</c> runs identify each other. A CA signs these certificates and nothing else. The
/// keys are on P-256. All files are PEM files.
/// </summary>
internal static class EtcdCertificates
{
    private const int ValidYears = 10;
    public static readonly Oid ServerAuthentication = new("1.3.6.1.5.5.7.3.1");
    public static readonly Oid ClientAuthentication = new("1.3.6.1.5.5.7.3.2");

    /// <summary>Creates ca.crt, and a certificate with its key for each name. The CA's own key is not stored, because it has nothing else to sign.</summary>
    public static void Create(string folder, IEnumerable<(string Name, IPAddress Address)> owners, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var cluster = Path.GetFileName(Path.GetDirectoryName(folder));
        using var authority = CreateAuthority($"CN=etcd CA of {cluster}", key, now, ValidYears);
        foreach (var (name, address) in owners)
        {
            WriteKeyAndCertificate(authority, folder, name, address);
        }

        PrivateFile.Write(Path.Combine(folder, "ca.crt"), authority.ExportCertificatePem() + "\n");
    }

    public static X509Certificate2 CreateAuthority(string subject, ECDsa key, DateTimeOffset now, int years)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        return request.CreateSelfSigned(now.AddMinutes(-5), now.AddYears(years));
    }

    public static string ReadAuthority(EtcdAccess access) => SavedText.ReadPemFile(access.Ca);

    public static X509Certificate2 LoadClient(EtcdAccess access) =>
        X509Certificate2.CreateFromPem(SavedText.ReadPemFile(access.Certificate), SavedText.ReadPemFile(access.Key));

    public static string? FindMissing(string ca, string certificate, string key) => Array.Find([ca, certificate, key], file => !File.Exists(file));

    private static void WriteKeyAndCertificate(X509Certificate2 authority, string folder, string name, IPAddress address)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(address);

        // etcd compares a peer's certificate with its source address. On loopback, that is always 127.0.0.1.
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([ServerAuthentication, ClientAuthentication], critical: false));
        using var certificate = request.Create(authority, authority.NotBefore, authority.NotAfter, CertificateSerial.Generate());
        PrivateFile.Write(Path.Combine(folder, $"{name}.key"), key.ExportPkcs8PrivateKeyPem() + "\n");
        PrivateFile.Write(Path.Combine(folder, $"{name}.crt"), certificate.ExportCertificatePem() + "\n");
    }
}
