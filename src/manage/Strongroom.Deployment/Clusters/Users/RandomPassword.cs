using System.Security.Cryptography;

namespace Strongroom.Deployment.Clusters.Users;

/// <summary>Random passwords for users that are programs.</summary>
public static class RandomPassword
{
    // OpenSSL's PKCS#11 engine accepts a PIN of at most 32 bytes. "crypto_user:" and 16 letters fit. The letters have 93 random bits.
    private const int Length = 16;
    private const string Letters = "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";

    public static string Generate() => RandomNumberGenerator.GetString(Letters, Length);
}
