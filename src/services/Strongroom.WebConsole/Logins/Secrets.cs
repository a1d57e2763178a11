using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.WebConsole.Logins;

/// <summary>Random values for cookies and addresses. The console stores and looks up only their hashes, so comparisons need not take constant time.</summary>
internal static class Secrets
{
    public static string New() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));

    public static string Hash(string secret) => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));
}
