using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Aws.Identities;

/// <summary>Generates identifiers and secrets in AWS's formats, which some clients check.</summary>
public static class UniqueId
{
    private const int ChecksumLength = 5;

    // The base32 alphabet of RFC 4648.
    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

    // A secret has 40 of these 64 characters: 240 bits.
    private const string SecretLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    public static AccessKey NewAccessKey(DateTimeOffset now) => new(NewAccessKeyId("AKIA"), NewSecret(), now);

    /// <summary>Creates an id with a checksum, so that development mode can tell deleted keys from fakes.</summary>
    internal static string NewAccessKeyId(string prefix) => WithChecksum(Generate(prefix));

    /// <summary>Access key ids have a checksum since release 0.8.0. It is not secret and proves nothing.</summary>
    internal static bool HasValidChecksum(string id) => id.Length > ChecksumLength && id == WithChecksum(id);

    internal static string NewSecret() => RandomNumberGenerator.GetString(SecretLetters, 40);

    internal static string Generate(string prefix) => prefix + RandomNumberGenerator.GetString(Letters, 16);

    internal static string NewAccountId() => RandomNumberGenerator.GetInt32(1, int.MaxValue).ToString("D12", CultureInfo.InvariantCulture);

    // Replaces the id's last characters with the checksum of the others.
    private static string WithChecksum(string id)
    {
        var body = id[..^ChecksumLength];
        var checksum = SHA256.HashData(Encoding.UTF8.GetBytes(body)).Take(ChecksumLength);
        return body + string.Concat(checksum.Select(value => Letters[value % Letters.Length]));
    }
}
