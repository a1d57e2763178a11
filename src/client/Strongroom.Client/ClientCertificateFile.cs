using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client.Connections;

namespace Strongroom.Client;

/// <summary>
/// Reads a value for <see cref="HsmClientOptions.ClientCertificate"/> from PEM files, in a form that this system's TLS can use. The client
/// reads the files again for each new connection, so a renewal needs no restart.
/// </summary>
public static class ClientCertificateFile
{
    private static readonly ConditionalWeakTable<SslStreamCertificateContext, RenewableFiles<SslStreamCertificateContext>> Sources = [];

    /// <param name="certificateFile">The client's certificate, followed by the rest of its chain.</param>
    /// <param name="keyFile">The private key, not encrypted. Null if it is in the certificate's file.</param>
    /// <exception cref="CryptographicException">The files do not contain a certificate and its key.</exception>
    public static SslStreamCertificateContext Read(string certificateFile, string? keyFile)
    {
        var files = new RenewableFiles<SslStreamCertificateContext>([certificateFile, keyFile ?? certificateFile], texts => Parse(texts[0], texts[1]));
        Sources.Add(files.Last, files);
        return files.Last;
    }

    /// <summary>If a certificate came from <see cref="Read"/>, returns what its files contain now. Any other certificate is returned unchanged.</summary>
    internal static SslStreamCertificateContext? ReadAgain(SslStreamCertificateContext? certificate) =>
        certificate is not null && Sources.TryGetValue(certificate, out var files) ? files.ReadAgain() : certificate;

    private static SslStreamCertificateContext Parse(string certificates, string key)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificates);
        var leaf = OperatingSystem.IsWindows() ? SchannelCertificate.Import(certificates, key) : X509Certificate2.CreateFromPem(certificates, key);
        return Files.CertificateContext.Create(leaf, chain);
    }
}
