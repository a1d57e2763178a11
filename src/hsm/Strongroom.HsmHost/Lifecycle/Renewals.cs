using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.Protocol;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Renews certificates over the control socket. This needs no TLS connection, so it also works after a certificate has expired.</summary>
internal sealed class Renewals(HardwareIdentity identity, OpenCluster cluster, Vouching vouching, TimeProvider clock)
{
    public async Task<Outcome<RenewCertificateReply>> RenewClusterAsync(
        RenewCertificateRequest request,
        AdminCredential[] credentials,
        CancellationToken cancel
    )
    {
        var renewed = await cluster.Module.Renewals.RenewCertificateAsync(
            request.Certificate + request.TrustAnchor,
            CertificateNames.Describe($"{request.Certificate}\n{request.TrustAnchor}"),
            credentials,
            mandate => Certificates.RenewAsync(vouching, mandate, request.Certificate, request.TrustAnchor, cancel),
            cancel
        );
        return renewed.With(new RenewCertificateReply());
    }

    /// <summary>Registers a CA for client certificates, or replaces one.</summary>
    public async Task<Outcome<RenewTrustAnchorReply>> RenewTrustAnchorAsync(
        RenewTrustAnchorRequest request,
        AdminCredential[] credentials,
        CancellationToken cancel
    )
    {
        var certificates = Mtls.Read(request.Certificates);
        if (!certificates.IsOk)
        {
            return certificates.Cause;
        }

        var replaced = request.Replaces == 0 ? (int?)null : (int)Math.Min(request.Replaces, int.MaxValue); // 0: add one.
        var names = CertificateNames.Describe(certificates.Value);
        var anchor = await cluster.Module.Renewals.RenewTrustAnchorAsync(certificates.Value, names, replaced, credentials, cancel);
        return anchor.IsOk ? new RenewTrustAnchorReply((ulong)anchor.Value.Reference) : anchor.Cause;
    }

    /// <summary>Installs a job's certificates. No admin has reviewed them, so only their dates may differ.</summary>
    /// <exception cref="IdentityException">A certificate is missing, or has another key, name or CA.</exception>
    public async Task<Outcome> RenewForJobAsync(string hsm, JsonNode arguments, Mandate mandate, CancellationToken cancel)
    {
        // Skip an HSM that joined after the job began, because its certificates are new anyway.
        var isInJob = arguments["hsms"]!.AsArray().Any(named => (string?)named == hsm);
        if (isInJob && arguments["identities"]?[hsm] is JsonArray and [var owner, var manufacturer])
        {
            var request = new RenewIdentityRequest(
                (string)owner!,
                (string)manufacturer!,
                (string)arguments["owner_root"]!,
                (string)arguments["manufacturer_root"]!
            );
            HardwareProof.RequireRenewal(identity.OwnerCertificate, request.Owner, request.OwnerRoot, "owner's", clock.GetUtcNow());
            HardwareProof.RequireRenewal(identity.ManufacturerCertificate, request.Manufacturer, request.ManufacturerRoot, "manufacturer's", clock.GetUtcNow());
            if (IsRenewal(request.Owner, identity.OwnerCertificate))
            {
                await RenewIdentityAsync(request);
            }
        }

        // All HSMs share the cluster's certificate. Do not replace one that admins have installed since the job began.
        var isReplaced = (string?)arguments["replaces"] is { } former && !HasSha256(former, cluster.Identity.Certificate);
        var includesCluster = (bool?)arguments["with_cluster"] == true;
        if (!includesCluster || isReplaced || !IsRenewal((string)arguments["cluster"]!, cluster.Identity.Certificate))
        {
            return Outcome.Ok;
        }

        var certificate = (string)arguments["cluster"]!;
        var anchor = (string)arguments["customer_ca"]!;
        if (!NamesAndKeysOf(certificate + anchor).SequenceEqual(NamesAndKeysOf(cluster.Identity.Certificate + cluster.Identity.Anchor)))
        {
            throw new IdentityException("the job's certificate of the cluster has another key, name or CA than the present one");
        }

        var renewed = await Certificates.RenewAsync(vouching, mandate, certificate, anchor, cancel);
        if (renewed.IsOk)
        {
            await cluster.Module.Audit.RecordAsync(AuditOperation.RenewCertificate, "by a job");
        }

        return renewed;
    }

    /// <summary>Installs new hardware certificates for the HSM's identity key.</summary>
    /// <exception cref="IdentityException">They are for another key or name, or other roots have signed them. Nothing is changed.</exception>
    public async Task<Outcome<RenewIdentityReply>> RenewIdentityAsync(RenewIdentityRequest request)
    {
        var now = clock.GetUtcNow();
        var (owner, manufacturer) = identity.Check(request.Owner, request.Manufacturer, now);
        HardwareProof.RequireRenewal(identity.OwnerCertificate, owner, request.OwnerRoot, "owner's", now);
        HardwareProof.RequireRenewal(identity.ManufacturerCertificate, manufacturer, request.ManufacturerRoot, "manufacturer's", now);
        cluster.Identity.RenewHardware(identity, owner, manufacturer, now);
        identity.CopyCertificatesTo(cluster.AuditFolder);
        await cluster.Module.Audit.RecordAsync(AuditOperation.InstallIdentity, "renewed");
        return new RenewIdentityReply();
    }

    private static bool HasSha256(string sha256, string pem)
    {
        using X509Certificate2 present = Pem.OneCertificate(pem, "the present certificate");
        return present.GetCertHashString(HashAlgorithmName.SHA256) == sha256;
    }

    /// <summary>Whether a job's certificate differs from the present one, and does not expire earlier.</summary>
    /// <remarks>The same expiry is allowed, because certificates have dates in whole seconds.</remarks>
    internal static bool IsRenewal(string renewedPem, string presentPem)
    {
        using X509Certificate2 renewed = Pem.OneCertificate(renewedPem, "the job's certificate");
        using X509Certificate2 present = Pem.OneCertificate(presentPem, "the present certificate");
        return renewed.NotAfter >= present.NotAfter && !renewed.RawDataMemory.Span.SequenceEqual(present.RawDataMemory.Span);
    }

    private static IEnumerable<string> NamesAndKeysOf(string pem) =>
        Pem.Certificates(pem, "the job's certificates", CustomerCa.MaxCertificates + 1)
            .Select(certificate => Convert.ToHexString([.. certificate.SubjectName.RawData, .. certificate.PublicKey.ExportSubjectPublicKeyInfo()]));
}
