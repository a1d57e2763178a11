using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.Endpoint.Changing;

namespace Strongroom.Manage.Tests.Deployment.Servers.Endpoint;

/// <summary><c>strongroom endpoint certificate install</c></summary>
public sealed class OwnCertificateTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;

    public OwnCertificateTests()
    {
        _layout = new(_folder.Path);
        new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
    }

    private string Served => File.ReadAllText(new EndpointFiles(_layout).Certificate).Trim();

    [Fact]
    public void Install_accepts_a_certificate_for_the_endpoints_address()
    {
        Install("127.0.0.1");

        Assert.Contains(File.ReadAllText(_folder["server.crt"]), Served, StringComparison.Ordinal);
    }

    [Fact]
    public void Install_refuses_a_certificate_without_the_endpoints_address()
    {
        var before = Served;

        var refusal = Assert.Throws<RefusalException>(() => Install("127.0.0.2"));

        Assert.Contains("lacks the alternative name 127.0.0.1", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, Served);
    }

    [Fact]
    public void Install_lets_clients_trust_both_CAs_and_gives_them_no_key()
    {
        var files = new EndpointFiles(_layout);
        var earlier = files.ReadAuthority();

        Install("127.0.0.1");

        Assert.Equal(File.ReadAllText(_folder["root.crt"]) + earlier, files.ReadAuthority());
    }

    public void Dispose() => _folder.Dispose();

    private void Install(string address)
    {
        using var authority = new TestAuthority("customer");
        using var certificate = authority.IssueServer(IPAddress.Parse(address));
        using ECDsa key = certificate.GetECDsaPrivateKey()!;
        File.WriteAllText(_folder["server.crt"], certificate.ExportCertificatePem());
        File.WriteAllText(_folder["server.key"], key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(_folder["root.crt"], authority.Pem);
        var changes = new EndpointChanges(_layout, ProgressReport.Ignored, TimeProvider.System);
        changes.Install(_folder["server.crt"], _folder["server.key"], _folder["root.crt"]);
    }
}
