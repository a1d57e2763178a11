using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Rules;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class CertificateRulesTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void Finding_names_the_owner_of_the_certificate_and_how_to_renew_it(int daysLeft)
    {
        var (layout, now) = (new Layout("/d"), new TestClock().Now);
        var certificate = new DatedCertificate(CertificateKind.KmipClient, "app", "file", now.AddDays(daysLeft));

        var finding = Assert.Single(CertificateRules.Find(layout, [certificate], now));

        Assert.Equal(("app", certificate.Summarize(now)), (finding.Subject, finding.Summary));
        Assert.Equal(certificate.Renewal(layout, now), finding.Remedy);
    }
}
