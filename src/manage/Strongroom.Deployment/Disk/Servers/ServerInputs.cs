using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws.Serving;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>Reads the files that an operator names for the KMS and the XKS proxy.</summary>
internal static class ServerInputs
{
    public static async Task<string> ReadKeyPolicyAsync(string file, CancellationToken cancel) => await SavedText.ReadFileAsync(file, cancel);

    /// <summary>Refuses unusable TLS files for the XKS proxy. The CA for client certificates is optional.</summary>
    public static void CheckProxyCertificates(string certificate, string key, string? authority)
    {
        try
        {
            ServedCertificate.Check(certificate, key);
            var authorities = new X509Certificate2Collection();
            authorities.ImportFromPem(SavedText.ReadPemFile(authority ?? certificate)); // without a CA file, the check below passes
            if (authorities.Count == 0)
            {
                throw new RefusalException($"{authority} has no certificate. It must be the PEM file of the CA for client certificates.");
            }
        }
        catch (CryptographicException wrong)
        {
            throw new RefusalException($"The proxy was not changed. {wrong.Message}");
        }
    }
}
