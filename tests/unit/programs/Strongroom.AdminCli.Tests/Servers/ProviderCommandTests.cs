using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.AdminCli.Servers;
using Strongroom.Deployment;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class ProviderCommandTests
{
    [Theory]
    [InlineData("a=auditor", "a")]
    [InlineData("cn=staff,ou=groups=auditor", "cn=staff,ou=groups")]
    public void Role_is_the_text_after_the_last_equals_sign(string pair, string group) =>
        Assert.Equal(new GroupRole(group, "id of auditor"), ProviderCommand.ParseGroupRole(pair, role => $"id of {role}"));

    [Theory]
    [InlineData("auditor")]
    [InlineData("=auditor")]
    public void Role_without_a_group_is_refused(string pair) => Assert.Throws<RefusalException>(() => ProviderCommand.ParseGroupRole(pair, role => role));

    [Fact]
    public void CA_file_gives_only_its_certificates_and_is_refused_when_one_is_damaged()
    {
        using var folder = new TemporaryDirectory();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var start = DateTimeOffset.UnixEpoch;
        using var certificate = new CertificateRequest("CN=ca", key, HashAlgorithmName.SHA256).CreateSelfSigned(start, start.AddDays(1));
        var pem = certificate.ExportCertificatePem();

        Assert.Equal(pem, Read($"{key.ExportPkcs8PrivateKeyPem()}\n{pem}"));
        Assert.Throws<RefusalException>(() => Read(key.ExportPkcs8PrivateKeyPem()));
        Assert.Throws<RefusalException>(() => Read($"{pem}\n-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----"));

        string Read(string text)
        {
            File.WriteAllText(folder["ca.pem"], text);
            return ProviderCommand.ReadAuthorities(folder["ca.pem"]);
        }
    }
}
