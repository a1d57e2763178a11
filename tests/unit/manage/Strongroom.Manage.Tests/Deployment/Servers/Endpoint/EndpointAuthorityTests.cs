using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Manage.Tests.Deployment.Servers.Endpoint;

public sealed class EndpointAuthorityTests
{
    [Fact]
    public void Endpoint_gets_its_own_CA_when_the_customers_CA_has_no_extensions()
    {
        using var folder = new TemporaryDirectory();
        var (layout, now) = (new Layout(folder.Path), DateTimeOffset.UtcNow);
        var files = new EndpointFiles(layout);
        Array.ForEach([files.Folder, layout.Customer, layout.Client], path => Directory.CreateDirectory(path));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var bare = new CertificateRequest("CN=bare", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddYears(5));
        File.WriteAllText(Path.Combine(layout.Customer, "customerCA.crt"), bare.ExportCertificatePem());
        File.WriteAllText(Path.Combine(layout.Customer, "customerCA.key"), key.ExportPkcs8PrivateKeyPem());
        var authority = new EndpointAuthority(files);

        authority.Prepare(now);
        authority.Issue(IPAddress.Loopback, [], now);

        using var issued = X509CertificateLoader.LoadCertificateFromFile(files.Certificate);
        Assert.NotEqual(bare.Subject, issued.Issuer);
    }
}
