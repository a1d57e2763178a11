namespace Strongroom.HsmHost.Identity;

/// <summary>A certificate that the HSM or its cluster needs, and when it expires.</summary>
/// <param name="Name">The type of the certificate: cluster, customer-ca, hardware-owner, hardware-manufacturer or client-ca-….</param>
/// <param name="Subject">The subject in the format of RFC 4514.</param>
internal sealed record CertificateExpiry(string Name, string Subject, DateTimeOffset NotAfter)
{
    private static readonly int[] WarningDays = [7, 30, 60, 90];

    /// <summary>Returns the shortest warning period that has begun: 7, 30, 60 or 90 days. 0 if none has.</summary>
    public int GetWarningDays(DateTimeOffset now) => WarningDays.FirstOrDefault(days => NotAfter - now < TimeSpan.FromDays(days));

    /// <summary>Returns the certificates in a PEM text, which may be empty.</summary>
    public static IEnumerable<CertificateExpiry> Of(string name, string pem)
    {
        if (pem.Length == 0)
        {
            yield break;
        }

        foreach (var certificate in Pem.Certificates(pem, name, CustomerCa.MaxCertificates))
        {
            using (certificate)
            {
                yield return new CertificateExpiry(name, certificate.Subject, new DateTimeOffset(certificate.NotAfter.ToUniversalTime()));
            }
        }
    }
}
