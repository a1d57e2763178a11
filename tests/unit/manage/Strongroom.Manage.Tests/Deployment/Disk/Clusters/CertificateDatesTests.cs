using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class CertificateDatesTests : EmptyDeployment
{
    [Fact]
    public void Text_with_several_CAs_ends_with_the_last_one() =>
        Assert.Equal(Now.AddDays(3), CertificateDates.ParseLastExpiry(Issue(1) + Issue(3) + Issue(2)));

    [Fact]
    public void Replaced_file_has_the_new_date_unless_it_is_damaged_or_too_large()
    {
        Assert.Equal(Now.AddDays(1), CertificateDates.ReadChainExpiry(Put("a.crt", Issue(1))));
        Assert.Equal(Now.AddDays(2), CertificateDates.ReadChainExpiry(Put("a.crt", Issue(2).PadRight(4 << 20))));

        Assert.Null(CertificateDates.ReadChainExpiry(Put("a.crt", Text("a.crt") + " ")));
        Assert.Null(CertificateDates.ReadChainExpiry(Put("a.crt", PemEncoding.WriteString("CERTIFICATE", new byte[9]))));
        Assert.Null(CertificateDates.ReadChainExpiry(""));
    }

    private static string Issue(int days)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=CA", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(Now, Now.AddDays(days));
        return certificate.ExportCertificatePem() + "\n";
    }
}
