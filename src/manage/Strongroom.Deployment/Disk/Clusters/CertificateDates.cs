using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>Reads when certificates expire. Each method returns null if it finds no certificate.</summary>
public static class CertificateDates
{
    private const int MaxFileBytes = 4 << 20;
    private const int MaxParsed = 1000;

    // By the hash of the text. Each health check reads all certificates, and parsing them would take most of its time.
    private static readonly ConcurrentDictionary<string, Validity[]> Parsed = new();

    /// <summary>Returns the earliest expiry among a chain's certificates.</summary>
    public static DateTimeOffset? ReadChainExpiry(string file) => Read(file).Min(validity => validity.End);

    /// <summary>Returns from when all certificates of a chain are valid.</summary>
    public static DateTimeOffset? ReadChainStart(string file) => Read(file).Max(validity => validity.Start);

    /// <summary>Returns when the last CA of a list expires. The list can contain old CAs that nobody uses.</summary>
    public static DateTimeOffset? ReadLastExpiry(string file) => Read(file).Max(validity => validity.End);

    /// <summary>Returns when the last CA in a PEM text expires.</summary>
    public static DateTimeOffset? ParseLastExpiry(string pem) => Parse(() => pem).Max(validity => validity.End);

    private static Validity[] Read(string file) => Parse(() => new FileInfo(file).Length <= MaxFileBytes ? SavedText.ReadPemFile(file) : "");

    // Returns the validity of each certificate, or none if the text can't be read or parsed. The result is cached.
    private static Validity[] Parse(Func<string> readPem)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            var text = readPem();
            if (Parsed.Count > MaxParsed)
            {
                Parsed.Clear();
            }

            var hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
            return Parsed.GetOrAdd(hash, _ =>
            {
                certificates.ImportFromPem(text);
                return [.. certificates.Select(certificate => new Validity(certificate.NotBefore.ToUniversalTime(), EndOf(certificate)))];
            });
        }
        catch (Exception failed) when (IsUnreadable(failed))
        {
            return [];
        }
        finally
        {
            foreach (var certificate in certificates)
            {
                certificate.Dispose();
            }
        }
    }

    internal static DateTimeOffset? EndOf(X509Certificate2 certificate) => new DateTimeOffset(certificate.NotAfter.ToUniversalTime());

    internal static bool IsUnreadable(Exception failed) => failed is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException;

    private sealed record Validity(DateTimeOffset? Start, DateTimeOffset? End);
}
