using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rule for the dates of certificates.</summary>
public static class CertificateRules
{
    public static FindingKind[] Kinds { get; } =
    [FindingKind.EndpointCertificateInvalid, FindingKind.XksCertificateInvalid, FindingKind.CertificateInvalid, FindingKind.CertificateExpiring];

    public static IEnumerable<Finding> Find(Layout layout, IEnumerable<DatedCertificate> certificates, DateTimeOffset now) =>
        from certificate in certificates
        where certificate.NeedsAttention(now)
        select new Finding(KindOf(certificate, now), certificate.Of, certificate.Describe(now), certificate.DescribeRenewal(layout, now))
        {
            Summary = certificate.Summarize(now),
        };

    private static FindingKind KindOf(DatedCertificate certificate, DateTimeOffset now)
    {
        if (!certificate.IsInvalid(now))
        {
            return FindingKind.CertificateExpiring;
        }

        if (certificate.Kind == CertificateKind.Endpoint)
        {
            return FindingKind.EndpointCertificateInvalid;
        }

        return certificate.Kind == CertificateKind.Xks ? FindingKind.XksCertificateInvalid : FindingKind.CertificateInvalid;
    }
}
