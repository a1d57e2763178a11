using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Files;

namespace Strongroom.Xks;

/// <summary>Decides which client certificates the proxy accepts.</summary>
/// <param name="authority">PEM file of the CA; read for each connection</param>
/// <param name="name">the name (CN) that a certificate must have; null for any name</param>
internal sealed class ClientCheck(string authority, string? name)
{
    /// <summary>Returns why a client is refused, or null.</summary>
    /// <param name="sent">The client's certificate chain in DER, leaf first.</param>
    public string? FindRefusalReason(IReadOnlyList<byte[]> sent)
    {
        using var chain = new X509Chain();
        var policy = chain.ChainPolicy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.RevocationMode = X509RevocationMode.NoCheck;
        policy.DisableCertificateDownloads = true;
        try
        {
            // AWS sends the intermediate certificates together with its certificate.
            foreach (var certificate in sent)
            {
                policy.ExtraStore.Add(X509CertificateLoader.LoadCertificate(certificate));
            }

            var client = policy.ExtraStore[0];
            policy.CustomTrustStore.ImportFromPemFile(authority);
            if (!chain.Build(client))
            {
                return CertificateFault.Describe(client, chain);
            }

            var hasName = name is null || client.GetNameInfo(X509NameType.SimpleName, forIssuer: false) == name;
            return hasName ? null : CertificateFault.Describe(client, $"does not have the name {name}");
        }
        catch (Exception unreadable) when (unreadable is CryptographicException or IOException or UnauthorizedAccessException)
        {
            return $"the client certificate can't be checked: {unreadable.Message}";
        }
        finally
        {
            foreach (var certificate in policy.ExtraStore.Concat(policy.CustomTrustStore))
            {
                certificate.Dispose();
            }
        }
    }
}
