using System.Globalization;
using System.Security.Cryptography;

namespace Strongroom.Aws.Identities;

/// <summary>Generates identifiers and secrets in AWS's formats, which some clients check.</summary>
public static class UniqueId
{
    // The base32 alphabet of RFC 4648.
    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

    // A secret has 40 of these 64 characters: 240 bits.
    private const string SecretLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    public static AccessKey AccessKey(DateTimeOffset now) => new(Of("AKIA"), Secret(), now);

    internal static string Secret() => RandomNumberGenerator.GetString(SecretLetters, 40);

    internal static string Of(string prefix) => prefix + RandomNumberGenerator.GetString(Letters, 16);

    internal static string Account() => RandomNumberGenerator.GetInt32(1, int.MaxValue).ToString("D12", CultureInfo.InvariantCulture);
}
