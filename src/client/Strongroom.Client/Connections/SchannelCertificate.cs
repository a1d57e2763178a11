using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Files;

namespace Strongroom.Client.Connections;

/// <summary>
/// Schannel, the TLS of Windows, signs in another process. So it can't use a key that exists only in memory. Importing PKCS#12 puts the key
/// into the user's key store until the certificate is disposed or finalized.
/// </summary>
internal static class SchannelCertificate
{
    private static readonly ConditionalWeakTable<X509Certificate2, object?> Imported = [];

    // Finalizers do not run when a process ends, so each run would leave a key in the store.
    static SchannelCertificate() => AppDomain.CurrentDomain.ProcessExit += (_, _) => Imported.ToList().ForEach(entry => entry.Key.Dispose());

    public static X509Certificate2 Import(string certificatePem, string keyPem)
    {
        using var inMemory = X509Certificate2.CreateFromPem(certificatePem, keyPem);
        var pkcs12 = inMemory.Export(X509ContentType.Pkcs12);
        using var clearedOnExit = new ClearedBytes(pkcs12);
        var stored = X509CertificateLoader.LoadPkcs12(pkcs12, null, X509KeyStorageFlags.UserKeySet);
        Imported.Add(stored, null); // Disposes it when the process exits, which deletes the stored key.
        return stored;
    }
}
