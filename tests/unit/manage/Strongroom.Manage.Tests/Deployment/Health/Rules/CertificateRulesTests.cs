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
        Assert.Equal(certificate.DescribeRenewal(layout, now), finding.Remedy);
        Assert.Equal(certificate.Describe(now), finding.Text);
    }

    [Fact]
    public void Kinds_lists_each_kind_that_the_rule_finds()
    {
        var now = new TestClock().Now;
        DatedCertificate[] certificates =
        [
            new(CertificateKind.Endpoint, "a", "file", now.AddDays(-1)),
            new(CertificateKind.Xks, "b", "file", now.AddDays(-1)),
            new(CertificateKind.KmipClient, "c", "file", now.AddDays(-1)),
            new(CertificateKind.Endpoint, "d", "file", now.AddDays(1)),
        ];

        var findings = CertificateRules.Find(new Layout("/d"), certificates, now);

        Assert.All(findings, finding => Assert.Contains(finding.Kind, CertificateRules.Kinds));
    }
}
