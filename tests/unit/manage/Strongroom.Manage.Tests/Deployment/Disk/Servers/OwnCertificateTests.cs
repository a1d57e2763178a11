using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class OwnCertificateTests : EmptyDeployment
{
    private static readonly EndpointRecord Served = new(1, "127.0.0.2", 2226, "xx-test-1", PlainHttp: false);

    public OwnCertificateTests()
    {
        foreach (var folder in new[] { "own", "other" })
        {
            EtcdCertificates.Create(Directory.CreateDirectory(At($"{folder}/ca")).FullName, [("server", IPAddress.Parse("127.0.0.2"))], DateTimeOffset.UtcNow);
        }
    }

    [Fact]
    public void Certificate_needs_its_key_its_ca_and_all_names()
    {
        Refused("is not valid under the CA", () => Open(Served, authority: "other/ca/ca.crt"));
        Refused("is not valid under the CA", () => Open(Served, years: 11));
        Refused("contains no certificate", () => Open(Served, authority: "own/ca/server.key"));
        Refused("can't be used", () => Open(Served, key: "other/ca/server.key"));
        Refused("lacks the alternative name 127.0.0.3", () => Open(Served with { Address = "127.0.0.3" }));
        Refused("lacks the alternative name server", () => Open(Served with { Names = "127.0.0.1,server" }));
    }

    [Fact]
    public void Installed_files_that_everyone_can_read_have_no_key()
    {
        var (certificate, key, authority) = (Text("own/ca/server.crt"), Text("own/ca/server.key"), Text("own/ca/ca.crt"));
        Put("own/ca/server.crt", certificate + key);
        Put("own/ca/ca.crt", key + authority);
        var files = new EndpointFiles(Layout);
        Put(files.RsaCertificate);

        files.WriteInstalled(Open(Served), "former");

        string[] written = [files.Certificate, files.Key, files.InstalledAuthority, files.Authority];
        Assert.Equal([certificate, key, authority, authority + "former"], written.Select(Text));
        Assert.Equal([true, false, true, true], written.Select(file => File.GetUnixFileMode(file) == PrivateFile.Everyone));
        Assert.False(files.HasRsaCertificate);
        Assert.True(files.HasInstalledCertificate && new EndpointCertificateFiles(files).AreOperatorsOwn);
        using var alone = new EndpointCertificateFiles(files).Load();
        using var withKey = new EndpointCertificateFiles(files).LoadWithKey();
        Assert.Equal(("CN=server", true), (alone.Subject, withKey.HasPrivateKey));

        files.WriteIssued("CA", "key", "certificate");

        Assert.Equal(("CA", "key", "certificate"), (files.ReadAuthority(), Text(files.Key), files.ReadCertificate()));
        Assert.Equal((PrivateFile.OwnerOnly, PrivateFile.Everyone), (File.GetUnixFileMode(files.Key), File.GetUnixFileMode(files.Certificate)));
        Assert.False(files.HasInstalledCertificate);
    }

    [Fact]
    public void Proxy_needs_a_matching_key_and_a_certificate_in_its_file_of_cas()
    {
        var (certificate, key) = (At("own/ca/server.crt"), At("own/ca/server.key"));

        ServerInputs.CheckProxyCertificates(certificate, key, null);
        ServerInputs.CheckProxyCertificates(certificate, key, At("other/ca/ca.crt"));
        Refused("has no certificate", () => ServerInputs.CheckProxyCertificates(certificate, key, key));
        Refused("The proxy was not changed", () => ServerInputs.CheckProxyCertificates(certificate, At("other/ca/server.key"), null));
    }

    [Fact]
    public void Certificate_is_installed_with_its_intermediate_ca()
    {
        using var root = new TestAuthority("root of the endpoint");
        using var intermediate = new TestAuthority("intermediate of the endpoint", issuer: root);
        using var leaf = intermediate.IssueServer(IPAddress.Parse("127.0.0.2"));
        using var key = leaf.GetECDsaPrivateKey()!;
        var chain = $"{leaf.ExportCertificatePem()}\n{intermediate.Pem}";
        Put("own/ca/server.crt", chain);
        Put("own/ca/server.key", key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(At("own/ca/ca.crt"), root.Pem, Encoding.Unicode);

        var own = Open(Served);

        Assert.Equal((chain, root.Pem), (own.Chain, own.Authority));
    }

    [Fact]
    public void Wildcard_name_needs_a_certificate_with_that_wildcard()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=wildcard", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse("127.0.0.2"));
        names.AddDnsName("*.kms.example.test");
        request.CertificateExtensions.Add(names.Build());
        using var leaf = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var certificate = Put("own/ca/server.crt", leaf.ExportCertificatePem());
        Put("own/ca/server.key", key.ExportPkcs8PrivateKeyPem());

        Open(Served with { Names = "*.kms.example.test" }, authority: certificate);

        var other = Served with { Names = "*.example.test" };
        Refused("lacks the alternative name *.example.test", () => Open(other, authority: certificate));
    }

    private OwnCertificate Open(EndpointRecord endpoint, string key = "own/ca/server.key", string authority = "own/ca/ca.crt", int years = 0) =>
        new(At("own/ca/server.crt"), At(key), At(authority), endpoint, DateTimeOffset.UtcNow.AddYears(years));
}
