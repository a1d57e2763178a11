using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.HsmHost.Lifecycle;

public sealed class RenewalsTests
{
    [Theory]
    [InlineData(1, true)]
    [InlineData(0, true)]
    [InlineData(-1, false)]
    public void Certificate_of_a_job_is_installed_once_unless_it_ends_earlier(int secondsLater, bool isInstalled)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (present, renewed) = (Issue(0), Issue(secondsLater));

        Assert.Equal(isInstalled, Renewals.IsRenewal(renewed, present));
        Assert.False(Renewals.IsRenewal(renewed, renewed));

        string Issue(int seconds)
        {
            var request = new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA256);
            using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1).AddSeconds(seconds));
            return certificate.ExportCertificatePem();
        }
    }
}
