using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rule for the dates of certificates.</summary>
public static class CertificateRules
{
    public static FindingKind[] Kinds { get; } =
    [FindingKind.EndpointCertificateInvalid, FindingKind.XksCertificateInvalid, FindingKind.CertificateInvalid, FindingKind.CertificateExpiring];

    public static IEnumerable<Finding> Find(Layout layout, IEnumerable<DatedCertificate> certificates, DateTimeOffset now) =>
        from one in certificates
        where one.NeedsAttention(now)
        select new Finding(KindOf(one, now), one.Of, one.Describe(now), one.Renewal(layout, now)) { Summary = one.Summarize(now) };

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
