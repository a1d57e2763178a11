using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Aws.Requests;

/// <summary>
/// The token with which a client asks for the next page of a list. It contains the sort key of the last item that was sent, and a checksum.
/// The checksum finds tokens that are damaged or belong to another list. It need not be secret, because a token gives no permission.
/// </summary>
public static class PageToken
{
    private const int ChecksumSize = 9;

    /// <param name="call">The call that lists the items. The token is valid only for the same operation, account and region.</param>
    public static string Write(AwsCall call, string last)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{call.Operation}/{call.Caller.AccountId}/{call.Region}/{last}"));
        return Convert.ToBase64String([.. hash.AsSpan(0, ChecksumSize), .. Encoding.UTF8.GetBytes(last)]);
    }

    /// <returns>The sort key in the token. Null if the token is damaged, or belongs to another list.</returns>
    public static string? Read(AwsCall call, string token)
    {
        var bytes = new byte[token.Length];
        if (!Convert.TryFromBase64String(token, bytes, out var length) || length <= ChecksumSize)
        {
            return null;
        }

        var last = Encoding.UTF8.GetString(bytes, ChecksumSize, length - ChecksumSize);
        return Write(call, last) == token ? last : null;
    }
}
