using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit;

namespace Strongroom.Trail;

/// <summary>The facts that a verification has from outside the log's folder.</summary>
/// <param name="Certificates">The owner's roots, and certificates of HSMs that are known to belong to the cluster.</param>
public sealed record TrailTrust(X509Certificate2Collection Certificates)
{
    /// <summary>The last signed values of the copies that this log had before its disk went back. The caller must verify these copies too.</summary>
    public AuditDigest[] EarlierEnds { get; init; } = [];

    /// <summary>The newest value of the cluster's chain for the log. Without it, a log that has lost its end together with its marks looks whole.</summary>
    public (ulong Sequence, AuditDigest Chain)? Anchor { get; init; }

    /// <summary>Parts that were signed before this time may be gone.</summary>
    public DateTimeOffset ExpiredBefore { get; init; } = DateTimeOffset.MinValue;

    /// <summary>Parts of earlier days are not read.</summary>
    public DateTimeOffset Since { get; init; } = DateTimeOffset.MinValue;

    internal DateOnly FirstDay => DateOnly.FromDateTime(Since.UtcDateTime);

    /// <summary>Whether this part begins at or before the period's start, so that no earlier part is needed.</summary>
    internal bool BeginsByFirstDay(TrailPart part) => part.Day < FirstDay || (part.Day == FirstDay && part.Number == 1);

    /// <summary>Whether a signer is known or chains to a root. Dates are ignored: logs outlive certificates.</summary>
    public bool Accepts(X509Certificate2 signer)
    {
        using var chain = new X509Chain
        {
            ChainPolicy =
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
                VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid | X509VerificationFlags.IgnoreNotTimeNested,
            },
        };
        chain.ChainPolicy.CustomTrustStore.AddRange(Certificates);
        return Certificates.Any(known => known.GetPublicKey().AsSpan().SequenceEqual(signer.GetPublicKey())) || chain.Build(signer);
    }
}
