using System.Security.Cryptography;
using Strongroom.Hsm;

namespace Strongroom.HsmHost.Identity;

/// <summary>Signs attestations with the HSM's and the cluster's keys, renews the cluster's certificate, and reports when certificates expire.</summary>
/// <param name="module">The module, which contains the trust anchors for clients.</param>
/// <param name="present">Makes the listener present the current certificate to new connections.</param>
internal sealed class Vouching(HardwareIdentity identity, ClusterIdentity cluster, Module module, TimeProvider clock, Action present)
{
    /// <summary>Both certificates of the HSM's identity, in PEM.</summary>
    public string HsmCertificates => $"{identity.OwnerCertificate}{identity.ManufacturerCertificate}";

    /// <summary>The cluster's certificate in PEM.</summary>
    public string ClusterCertificate => cluster.Certificate;

    /// <summary>The request for a new certificate of the cluster's key, in PEM.</summary>
    public string Request => cluster.Request;

    /// <summary>Signs with the HSM's identity key: ECDSA with SHA-384, in DER.</summary>
    public byte[] SignAsHsm(ReadOnlySpan<byte> data) => identity.AuditSigner.Sign(data);

    /// <summary>Signs with the cluster's key: ECDSA with SHA-256, in DER.</summary>
    public byte[] SignAsCluster(ReadOnlySpan<byte> data) => cluster.Sign(data);

    /// <summary>Returns the request for a certificate of the cluster's next key. The first call generates this key.</summary>
    /// <returns>The request in PEM, and the key's SHA-256 for the clients' configurations.</returns>
    public async ValueTask<Outcome<(string Request, string KeySha256)>> RequestForNextKeyAsync(Mandate mandate, CancellationToken cancel)
    {
        if (module.Membership.NextKey is { } storedKey)
        {
            return cluster.CreateRequestFor(storedKey);
        }

        var stored = await module.Membership.KeepNextKeyAsync(mandate, cluster.SealNextTlsKey(), cancel);
        return stored.IsOk ? cluster.CreateRequestFor(stored.Value) : stored.Cause;
    }

    /// <summary>Installs a new certificate for the cluster's present or next key, and presents it to new connections.</summary>
    /// <exception cref="IdentityException">The certificate breaks a rule. Nothing is changed.</exception>
    public async ValueTask<Outcome> RenewAsync(Mandate mandate, string certificatePem, string trustAnchorPem, CancellationToken cancel)
    {
        var renewed = await cluster.InstallAsync(
            certificatePem,
            trustAnchorPem,
            module.Membership.NextKey,
            identity,
            clock.GetUtcNow(),
            (certificate, anchor, nextKey) => module.Membership.ReplaceCertificateAsync(mandate, certificate, anchor, nextKey, cancel)
        );
        if (renewed.IsOk)
        {
            present();
        }

        return renewed;
    }

    /// <summary>Returns the SHA-256 of the present and the next TLS key ("" if none), and the customer's CA.</summary>
    public (string Key, string NextKey, string Anchor) DescribeTrust()
    {
        // Read the next key before the certificate. A key that is installed meanwhile then appears in at least one of them.
        var sealedNextKey = module.Membership.NextKey;
        var stored = module.Membership.Certificate;
        using var certificate = Pem.OneCertificate(stored?.Certificate ?? cluster.Certificate, ClusterIdentity.CertificateItem);
        using var nextKey = sealedNextKey is { } sealedKey ? ClusterTlsKey.OpenPair(cluster.Keys, sealedKey) : null;
        var keySha256 = Convert.ToHexStringLower(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));
        return (keySha256, nextKey?.Sha256 ?? "", stored?.CustomerCa ?? cluster.Anchor);
    }

    public IReadOnlyList<(CertificateExpiry Expiry, int Warning)> ListExpiries()
    {
        var now = clock.GetUtcNow();
        return [.. ExpiriesOf(cluster, identity, module).Select(expiry => (expiry, expiry.GetWarningDays(now)))];
    }

    public static IEnumerable<CertificateExpiry> ExpiriesOf(ClusterIdentity? cluster, HardwareIdentity? identity, Module? module) =>
        [
            .. CertificateExpiry.Of("cluster", cluster?.Certificate ?? ""),
            .. CertificateExpiry.Of("customer-ca", cluster?.Anchor ?? ""),
            .. CertificateExpiry.Of("hardware-owner", identity?.OwnerCertificate ?? ""),
            .. CertificateExpiry.Of("hardware-manufacturer", identity?.ManufacturerCertificate ?? ""),
            .. (module?.Mtls.Anchors ?? []).SelectMany(anchor => CertificateExpiry.Of($"client-ca-{anchor.Reference}", anchor.Certificates)),
        ];
}
