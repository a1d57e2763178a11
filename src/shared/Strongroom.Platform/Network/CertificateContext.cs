using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Files;

/// <summary>Prepares a certificate for TLS. If its file has no chain, the machine's intermediate CAs complete it, as they do by default in .NET.</summary>
public static class CertificateContext
{
    /// <summary>Set once, at the start of a program that hides the machine's CAs from .NET.</summary>
    internal static Func<X500DistinguishedName, X509ChainPolicy?> FindHiddenCas { private get; set; } = _ => null;

    /// <param name="chain">All certificates of the file.</param>
    public static SslStreamCertificateContext Create(X509Certificate2 own, X509Certificate2Collection chain) => Create(own, chain, FindHiddenCas);

    internal static SslStreamCertificateContext Create(
        X509Certificate2 own,
        X509Certificate2Collection chain,
        Func<X500DistinguishedName, X509ChainPolicy?> findMachineCas
    )
    {
        var machineCas = chain.Count == 1 ? findMachineCas(own.IssuerName) : null; // 1: the file has no intermediate CAs
        return SslStreamCertificateContext.Create(own, machineCas?.CustomTrustStore ?? chain, offline: true);
    }
}
