using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Files;

/// <summary>Sets up TLS clients that trust only the given CAs. Revocation is not checked.</summary>
public static class PrivateCa
{
    /// <summary>Returns an HTTP handler that connects without a proxy.</summary>
    /// <param name="caFile">A PEM file with the CAs. Null: the CAs that this machine trusts.</param>
    public static SocketsHttpHandler Handler(string? caFile)
    {
        var policy = caFile is null ? MachineCas.Policy() : Policy(SavedText.ReadPemFile(caFile));
        var handler = new Outgoing().CreateHandler();
        handler.AllowAutoRedirect = true;
        handler.SslOptions.CertificateChainPolicy = policy;
        return handler;
    }

    /// <summary>Returns a policy that accepts only server certificates from the CAs in a PEM text.</summary>
    /// <param name="offline">Forbids the download of intermediate certificates that the server does not send.</param>
    public static X509ChainPolicy Policy(string pem, bool offline = false)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = offline,
        };
        policy.CustomTrustStore.ImportFromPem(pem);
        return policy;
    }
}
