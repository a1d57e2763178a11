using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Platform.Tests.Network;

public sealed class MachineCasTests
{
    [Fact]
    public void Read_finds_each_CA_once_skips_damage_and_follows_changes()
    {
        using var folder = new TemporaryDirectory();
        var twice = Create("twice");
        Directory.CreateDirectory(folder["certs"]);
        File.WriteAllText(folder["bundle"], $"{PemEncoding.WriteString("CERTIFICATE", [1, 2, 3])}\n{twice}\n{Create("bundled")}");
        File.WriteAllText(folder["certs/copy"], twice);
        File.WriteAllText(folder["target"], Create("linked"));
        File.CreateSymbolicLink(folder["certs/link"], "../target");
        File.CreateSymbolicLink(folder["certs/broken"], "nowhere");
        Assert.Equal(["CN=bundled", "CN=linked", "CN=twice"], Subjects());

        File.WriteAllText(folder["target"], Create("renewed"));
        File.SetLastWriteTimeUtc(folder["target"], DateTime.UnixEpoch);
        Assert.Equal(["CN=bundled", "CN=renewed", "CN=twice"], Subjects());

        File.Delete(folder["bundle"]);
        Assert.Equal(["CN=renewed", "CN=twice"], Subjects());

        IEnumerable<string> Subjects() =>
            MachineCas
                .Read(folder["bundle"], $"{folder["missing"]}::{folder["certs"]}")
                .CustomTrustStore.Select(ca => ca.Subject)
                .Order(StringComparer.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Context_has_the_intermediate_of_the_file_or_of_the_machine(bool isInFile)
    {
        using var folder = new TemporaryDirectory();
        using var root = Issue("root", null);
        using var intermediate = Issue("Strongroom intermediate", root);
        using var own = Issue("client", intermediate);
        File.WriteAllText(folder["bundle"], isInFile ? Create("other") : $"{intermediate.ExportCertificatePem()}\n{Create("other")}");

        var context = CertificateContext.Create(own, isInFile ? [own, intermediate] : [own], issuer =>
            MachineCas.ReadIfIssuerListed(issuer, folder["bundle"], "")
        );

        Assert.Equal("CN=Strongroom intermediate", Assert.Single(context.IntermediateCertificates).Subject);
        Assert.Null(MachineCas.ReadIfIssuerListed(own.SubjectName, folder["bundle"], ""));
    }

    private static string Create(string name) => Issue(name, null).ExportCertificatePem();

    private static X509Certificate2 Issue(string name, X509Certificate2? issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        var (from, to) = (DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99));
        return issuer is null ? request.CreateSelfSigned(from, to) : request.Create(issuer, from, to, [1]).CopyWithPrivateKey(key);
    }
}
