using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Aws.Signatures;

/// <summary>
/// Signs requests that this program sends, with Signature Version 4. The signature covers the headers Host and X-Amz-Date, optional further
/// headers, and the body.
/// </summary>
public static class ClientSignature
{
    /// <summary>Returns the value of X-Amz-Date.</summary>
    public static string Date(DateTimeOffset now) => now.UtcDateTime.ToString(Authorization.TimeFormat, System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>Returns the value of the header Authorization.</summary>
    /// <param name="accessKeyId">Identifies the secret to the server.</param>
    /// <param name="secret">The secret access key.</param>
    /// <param name="scope">Region and service.</param>
    /// <param name="target">The request's URL without a query string.</param>
    /// <param name="date">From <see cref="Date"/>.</param>
    /// <param name="body">The body of the POST request.</param>
    /// <param name="more">Further headers to sign, or null.</param>
    public static string Of(
        string accessKeyId,
        string secret,
        (string Region, string Service) scope,
        Uri target,
        string date,
        ReadOnlySpan<byte> body,
        IEnumerable<(string Name, string Value)>? more = null
    )
    {
        ArgumentNullException.ThrowIfNull(target);
        ArgumentNullException.ThrowIfNull(date);
        (string Name, string Value)[] signed =
        [
            .. (more ?? [])
                .Select(header => (header.Name.ToLowerInvariant(), header.Value))
                .Append(("host", target.Authority))
                .Append(("x-amz-date", date))
                .OrderBy(header => header.Item1, StringComparer.Ordinal),
        ];
        var names = string.Join(';', signed.Select(header => header.Name));
        var credential = $"{date[..8]}/{scope.Region}/{scope.Service}/aws4_request";
        var canonical =
            $"POST\n{target.AbsolutePath}\n\n{string.Concat(signed.Select(header => $"{header.Name}:{header.Value}\n"))}\n{names}\n{Convert.ToHexStringLower(SHA256.HashData(body))}";
        var toSign = $"{Authorization.Algorithm}\n{date}\n{credential}\n{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(canonical)))}";
        var signature = HMACSHA256.HashData(SigningKey.Derive(secret, date[..8], scope.Region, scope.Service), Encoding.UTF8.GetBytes(toSign));
        return $"{Authorization.Algorithm} Credential={accessKeyId}/{credential}, SignedHeaders={names}, Signature={Convert.ToHexStringLower(signature)}";
    }
}
