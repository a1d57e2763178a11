using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Platform.Tests;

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

    private static string Create(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var ca = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(99)
        );
        return ca.ExportCertificatePem();
    }
}
