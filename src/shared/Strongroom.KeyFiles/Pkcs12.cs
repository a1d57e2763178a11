using System.Security.Cryptography.X509Certificates;

namespace Strongroom.KeyFiles;

/// <summary>Reads the private key of a certificate from a PKCS#12 file (RFC 7292). .NET limits the number of iterations.</summary>
public static class Pkcs12
{
    /// <summary>Returns the only private key. It must be an RSA key or a key on a NIST curve.</summary>
    /// <param name="path">The path of the file, for error messages.</param>
    /// <param name="password">The passphrase in UTF-8. It is cleared.</param>
    public static ClearKey Read(string path, byte[] file, byte[] password)
    {
        using var passphrase = new FilePassphrase(password);
        try
        {
            var found = X509CertificateLoader.LoadPkcs12Collection(file, passphrase.Text, X509KeyStorageFlags.Exportable | X509KeyStorageFlags.EphemeralKeySet);
            X509Certificate2[] withKey = [.. found.Where(certificate => certificate.HasPrivateKey)];
            return withKey.Length == 1
                ? Pkcs8.Clear(path, Export(path, withKey[0]))
                : throw new KeyFileException($"{path} contains {withKey.Length} private keys with a certificate; one is imported at a time");
        }
        catch (CryptographicException e)
        {
            throw new KeyFileException($"{path}: the password is wrong, or it is not a PKCS#12 file: {e.Message}", e);
        }
    }

    private static byte[] Export(string path, X509Certificate2 certificate)
    {
        using AsymmetricAlgorithm key = (AsymmetricAlgorithm?)certificate.GetRSAPrivateKey()
            ?? certificate.GetECDsaPrivateKey()
            ?? throw new KeyFileException($"The key in {path} is neither RSA nor on a NIST curve");
        return key.ExportPkcs8PrivateKey();
    }
}
