using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;

namespace Strongroom.Xks;

/// <summary>Decides which client certificates the proxy accepts.</summary>
/// <param name="authority">PEM file of the CA; read for each connection</param>
/// <param name="name">the name (CN) that a certificate must have; null for any name</param>
/// <param name="log">gets the cause of each refusal, because the TLS alert does not contain it</param>
internal sealed class ClientCheck(string authority, string? name, ILogger log)
{
    /// <param name="sent">the certificates that the client has sent, in DER; its own is the first</param>
    public bool Accepts(IReadOnlyList<byte[]> sent)
    {
        using var chain = new X509Chain();
        var policy = chain.ChainPolicy;
        (policy.TrustMode, policy.RevocationMode, policy.DisableCertificateDownloads) = (X509ChainTrustMode.CustomRootTrust, X509RevocationMode.NoCheck, true);
        var subject = "of a client";
        string? cause;
        try
        {
            // AWS sends the intermediate certificates together with its certificate.
            foreach (var certificate in sent)
            {
                policy.ExtraStore.Add(X509CertificateLoader.LoadCertificate(certificate));
            }

            var client = policy.ExtraStore[0];
            subject = client.Subject;
            policy.CustomTrustStore.ImportFromPemFile(authority);
            cause =
                !chain.Build(client) ? string.Join(", ", chain.ChainStatus.Select(status => status.Status))
                : name is not null && client.GetNameInfo(X509NameType.SimpleName, forIssuer: false) != name ? $"its name is not {name}"
                : null;
        }
        catch (Exception unreadable) when (unreadable is CryptographicException or IOException or UnauthorizedAccessException)
        {
            cause = unreadable.Message;
        }
        finally
        {
            foreach (var certificate in policy.ExtraStore.Concat(policy.CustomTrustStore))
            {
                certificate.Dispose();
            }
        }

        if (cause is not null)
        {
            log.ClientRefused(subject, cause);
        }

        return cause is null;
    }
}
