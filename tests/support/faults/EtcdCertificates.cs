using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Faults;

/// <summary>A CA, and certificates that it signed, as PEM files in a folder.</summary>
internal sealed class EtcdCertificates
{
    private static readonly Oid ServerAuth = new("1.3.6.1.5.5.7.3.1");
    private static readonly Oid ClientAuth = new("1.3.6.1.5.5.7.3.2");

    private readonly string _folder;

    /// <param name="folder">made if it is missing</param>
    /// <param name="server">where the members listen</param>
    public EtcdCertificates(string folder, IPAddress server)
    {
        _folder = Directory.CreateDirectory(folder).FullName;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN=etcd test CA {Guid.NewGuid():n}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        using var authority = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(Ca, authority.ExportCertificatePem());
        Sign(authority, "member", server);
        Sign(authority, "client", server);
    }

    public string Ca => File_("ca.crt");

    /// <summary>For the members: as servers, and towards each other also as clients.</summary>
    public (string Certificate, string Key) Member => (File_("member.crt"), File_("member.key"));

    public (string Certificate, string Key) Client => (File_("client.crt"), File_("client.key"));

    private string File_(string name) => Path.Combine(_folder, name);

    private void Sign(X509Certificate2 authority, string name, IPAddress server)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(server);
        names.AddIpAddress(IPAddress.Loopback); // where connections to any address of this machine come from: etcd compares it with the peers' certificates
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([ServerAuth, ClientAuth], false));
        using var certificate = request.Create(authority, authority.NotBefore, authority.NotAfter, RandomNumberGenerator.GetBytes(8));
        File.WriteAllText(File_($"{name}.crt"), certificate.ExportCertificatePem());
        File.WriteAllText(File_($"{name}.key"), key.ExportPkcs8PrivateKeyPem());
    }
}
