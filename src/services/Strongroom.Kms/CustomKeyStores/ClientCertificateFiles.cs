using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>Reads a client certificate with which the KMS identifies itself to a proxy.</summary>
public static class ClientCertificateFiles
{
    /// <param name="certificate">The PEM file of the certificate, followed by its intermediate certificates.</param>
    /// <param name="key">The PEM file of the private key. Null if the key is in the certificate's file.</param>
    public static SslStreamCertificateContext Read(string certificate, string? key)
    {
        var chain = new X509Certificate2Collection();
        var pem = Files.SavedText.ReadPemFile(certificate);
        chain.ImportFromPem(pem);
        return Files.CertificateContext.Create(X509Certificate2.CreateFromPem(pem, Files.SavedText.ReadPemFile(key ?? certificate)), chain);
    }
}
