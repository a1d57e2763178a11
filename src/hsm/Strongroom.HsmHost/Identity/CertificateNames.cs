using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Files;

namespace Strongroom.HsmHost.Identity;

/// <summary>Describes certificates in one line, for the admins who approve them.</summary>
internal static class CertificateNames
{
    // A request has at most 4096 characters.
    private const int MaxNamesLength = 3800;

    /// <summary>Returns the hash and the names. The hash binds an approval to exactly this text.</summary>
    public static string DescribeWithHash(string pem) => $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(pem)))}: {Describe(pem)}";

    public static string Describe(string pem)
    {
        X509Certificate2Collection certificates = [];
        try
        {
            certificates.ImportFromPem(pem);
            var names = certificates.Select(parsed => $"{parsed.Subject}, valid until {parsed.NotAfter.ToUniversalTime():u}");
            return OperationTexts.Shorten(OperationTexts.Escape(string.Join("; ", names)), MaxNamesLength);
        }
        catch (CryptographicException)
        {
            return "a damaged certificate";
        }
        finally
        {
            certificates.ToList().ForEach(certificate => certificate.Dispose());
        }
    }
}
