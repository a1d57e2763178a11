using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.HsmHost.Identity;

/// <summary>Reads and writes certificates and certificate requests in PEM.</summary>
internal static class Pem
{
    public static string Request(byte[] der) => PemEncoding.WriteString("CERTIFICATE REQUEST", der) + "\n";

    public static string Certificate(X509Certificate2 certificate) => certificate.ExportCertificatePem() + "\n";

    /// <exception cref="IdentityException">The text contains no certificate, or more than one.</exception>
    public static X509Certificate2 OneCertificate(string pem, string what) => Certificates(pem, what, 1)[0];

    /// <summary>Reads 1 to <paramref name="maxCount"/> certificates.</summary>
    /// <exception cref="IdentityException">The text contains no certificate, too many, or something else.</exception>
    public static X509Certificate2Collection Certificates(string pem, string nameInMessages, int maxCount)
    {
        var certificates = new X509Certificate2Collection();
        var rest = pem.AsSpan();
        while (PemEncoding.TryFind(rest, out var fields))
        {
            if (!rest[fields.Label].SequenceEqual("CERTIFICATE"))
            {
                throw new IdentityException($"{nameInMessages} contains a PEM block that is not a certificate");
            }

            if (certificates.Count == maxCount)
            {
                throw new IdentityException($"{nameInMessages} contains more than {maxCount} certificate(s)");
            }

            try
            {
                certificates.Add(X509CertificateLoader.LoadCertificate(Convert.FromBase64String(new string(rest[fields.Base64Data]))));
            }
            catch (CryptographicException e)
            {
                throw new IdentityException($"{nameInMessages} can't be read: {e.Message}");
            }

            rest = rest[fields.Location.End..];
        }

        return certificates.Count > 0 ? certificates : throw new IdentityException($"{nameInMessages} contains no PEM certificate");
    }
}
