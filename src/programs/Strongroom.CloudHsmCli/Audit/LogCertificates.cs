using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>The identity certificates of the HSMs, which are needed to verify a log.</summary>
internal static class LogCertificates
{
    /// <exception cref="CommandRefusedException">The file does not contain a certificate.</exception>
    public static X509Certificate2[] Read(string path)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(SavedText.ReadPemFile(path));
        }
        catch (CryptographicException e)
        {
            throw new CommandRefusedException($"{path}: {e.Message}", e);
        }

        return certificates.Count > 0 ? [.. certificates] : throw new CommandRefusedException($"{path} contains no certificate");
    }
}
