using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Files;

/// <summary>Prepares a certificate for TLS. If its file has no chain, the machine's intermediate CAs complete it, as they do by default in .NET.</summary>
public static class CertificateContext
{
    /// <summary>Set once, at the start of a program that hides the machine's CAs from .NET.</summary>
    internal static Func<X509ChainPolicy?> HiddenCas { private get; set; } = () => null;

    /// <param name="chain">All certificates of the file.</param>
    public static SslStreamCertificateContext Create(X509Certificate2 own, X509Certificate2Collection chain) => Create(own, chain, HiddenCas);

    internal static SslStreamCertificateContext Create(X509Certificate2 own, X509Certificate2Collection chain, Func<X509ChainPolicy?> machine)
    {
        // Skip the slow read for the CAs that Strongroom creates, which have no intermediates.
        var mayLackIssuer =
            chain.Count == 1 && own.GetNameInfo(X509NameType.SimpleName, forIssuer: true).Split(' ', '-')[0] is not ("Strongroom" or "Quickstart");
        return SslStreamCertificateContext.Create(own, (mayLackIssuer ? machine()?.CustomTrustStore : null) ?? chain, offline: true);
    }
}
