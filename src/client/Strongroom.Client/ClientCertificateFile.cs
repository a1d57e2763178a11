using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client.Connections;
using Strongroom.Files;

namespace Strongroom.Client;

/// <summary>Reads a value for <see cref="HsmClientOptions.ClientCertificate"/> from PEM files, in a form that this system's TLS can use.</summary>
public static class ClientCertificateFile
{
    /// <param name="certificateFile">The client's certificate, followed by the rest of its chain.</param>
    /// <param name="keyFile">The private key, not encrypted. Null if it is in the certificate's file.</param>
    /// <exception cref="CryptographicException">The files do not contain a certificate and its key.</exception>
    public static SslStreamCertificateContext Read(string certificateFile, string? keyFile)
    {
        var certificates = SavedText.ReadPemFile(certificateFile);
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificates);
        var key = keyFile is null ? certificates : SavedText.ReadPemFile(keyFile);
        var own = OperatingSystem.IsWindows() ? SchannelCertificate.Import(certificates, key) : X509Certificate2.CreateFromPem(certificates, key);
        return SslStreamCertificateContext.Create(own, chain, offline: true);
    }
}
