using System.Globalization;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Clusters.Certificates;

/// <summary>A row of the <c>CertificateTable</c>.</summary>
/// <param name="Of">Its owner: the id of a cluster or HSM, or the name of a server or KMIP client.</param>
/// <param name="Source">Where it is: a file, the address of a server, a fingerprint, or the reference of a trust anchor.</param>
/// <param name="Expires">The last moment at which it is valid. Null if the file can't be read.</param>
public sealed record DatedCertificate(CertificateKind Kind, string Of, string Source, DateTimeOffset? Expires)
{
    /// <summary>How long before its end a certificate is announced.</summary>
    public static readonly TimeSpan WarningPeriod = TimeSpan.FromDays(90);

    /// <summary>The first moment at which it is valid. Null for lists of CAs, and for certificates that are not in a file.</summary>
    public DateTimeOffset? Begins { get; init; }

    public static DatedCertificate OfChain(CertificateKind kind, string of, string file) =>
        new(kind, of, file, CertificateDates.ReadChainExpiry(file)) { Begins = CertificateDates.ReadChainStart(file) };

    public bool IsInvalid(DateTimeOffset now) => Expires < now || Begins > now;

    public bool NeedsAttention(DateTimeOffset now) => Expires is not { } end || end - now < WarningPeriod || IsInvalid(now);

    public string DescribeRenewal(Layout layout, DateTimeOffset now) =>
        IsInvalid(now) && Kind.RenewalAfterExpiry is { } renewExpired ? renewExpired(layout, this) : Kind.Renewal(layout, this);

    public string Describe(DateTimeOffset now)
    {
        if (Expires is not { } end)
        {
            return $"{Of}: the {Kind.Name} certificate can't be read from {Source}, so nobody is warned before it expires";
        }

        if (Begins > now)
        {
            return $"{Of}: the {Kind.Name} certificate is not valid before {Begins:u}, so {Kind.Stops}. If this machine's clock is right, renew it";
        }

        if (end < now)
        {
            return $"{Of}: the {Kind.Name} certificate expired on {FormatDay(end)}, so {Kind.Stops}";
        }

        return $"{Of}: the {Kind.Name} certificate expires on {FormatDay(end)}. After that, {Kind.Stops}";
    }

    public string Summarize(DateTimeOffset now) => $"The {Kind.Name} certificate of {Of} {DescribeValidity(now)}.";

    private static string FormatDay(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    internal static DatedCertificate OfAuthorities(CertificateKind kind, string of, string file) => new(kind, of, file, CertificateDates.ReadLastExpiry(file));

    private string DescribeValidity(DateTimeOffset now)
    {
        if (Expires is not { } end)
        {
            return "can't be read";
        }

        if (Begins > now)
        {
            return "is not valid yet";
        }

        return end < now ? $"expired on {FormatDay(end)}" : $"expires on {FormatDay(end)}";
    }
}
