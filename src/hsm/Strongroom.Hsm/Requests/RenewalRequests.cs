using System.Security.Cryptography;
using System.Text;
using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Mtls;

namespace Strongroom.Hsm.Requests;

/// <summary>
/// Renews the certificates that connections depend on. When one of them has expired, no admin can log in. So the admins send their
/// credentials with the request. It needs as many admins as a change of the cluster.
/// </summary>
public sealed class RenewalRequests
{
    private readonly string _cluster;
    private readonly AdminCredentials _credentials;
    private readonly MtlsKeeper _mtls;
    private readonly Journal _journal;

    internal RenewalRequests(string cluster, AdminCredentials credentials, MtlsKeeper mtls, Journal journal)
    {
        _cluster = cluster;
        _credentials = credentials;
        _mtls = mtls;
        _journal = journal;
    }

    /// <summary>Replaces the cluster's certificate.</summary>
    /// <param name="certificates">The new certificate and its CA in PEM. The admins approve this text.</param>
    /// <param name="names">Describes the certificates for the admins, in one line.</param>
    /// <param name="renew">Checks the certificates and writes the change with the permission.</param>
    public async ValueTask<Outcome> RenewCertificateAsync(
        string certificates,
        string names,
        IReadOnlyList<AdminCredential> credentials,
        Func<Mandate, ValueTask<Outcome>> renew,
        CancellationToken cancel
    )
    {
        string statement = $"install the certificate {Sha256(certificates)} in {_cluster}: {names}";
        Outcome<Mandate> allowed = await _credentials.ProveAsync(credentials, statement, cancel, isRenewal: true);
        Outcome done = allowed.IsOk ? await renew(allowed.Value) : allowed.Cause;
        await _journal.RecordAsync(AuditOperation.RenewCertificate, $"by {_credentials.NamesForAudit(credentials, done.IsOk)}", done.Rv);
        return done;
    }

    /// <summary>Registers a CA for client certificates.</summary>
    /// <param name="certificates">The CA in PEM. The caller must have checked it.</param>
    /// <param name="replaced">The reference of the trust anchor that it replaces. Null: none.</param>
    /// <param name="names">Describes the certificates for the admins, in one line.</param>
    public async ValueTask<Outcome<ClientTrustAnchor>> RenewTrustAnchorAsync(
        string certificates,
        string names,
        int? replaced,
        IReadOnlyList<AdminCredential> credentials,
        CancellationToken cancel
    )
    {
        string replacing = replaced is null ? "" : $" in place of anchor {replaced}";
        string statement = $"register the trust anchor {Sha256(certificates)} in {_cluster}{replacing}: {names}";
        Outcome<Mandate> allowed = await _credentials.ProveAsync(credentials, statement, cancel, isRenewal: replaced is not null);
        Outcome<ClientTrustAnchor> done = allowed.IsOk ? await CommitAsync(allowed.Value) : allowed.Cause;
        string replacedNote = replaced is null ? "" : " replaced";
        string anchor = done.IsOk ? $"anchor {done.Value.Reference}{replacedNote}, " : "";
        await _journal.RecordAsync(AuditOperation.RegisterTrustAnchor, $"{anchor}by {_credentials.NamesForAudit(credentials, done.IsOk)}", done.Rv);
        return done;

        ValueTask<Outcome<ClientTrustAnchor>> CommitAsync(Mandate mandate) =>
            replaced is { } reference
                ? _mtls.ReplaceAsync(mandate, new ClientTrustAnchor(reference, certificates), cancel)
                : _mtls.RegisterAsync(mandate, certificates, cancel);
    }

    private static string Sha256(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
