using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Files;

/// <summary>Creates HTTP requests that are signed with AWS Signature Version 4.</summary>
public sealed class RequestSigner(string accessKeyId, string secret, string region, string service, string? sessionToken = null)
{
    public const string Algorithm = "AWS4-HMAC-SHA256";
    public const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    /// <summary>Creates a POST request. The signature covers the body, the header Host and all X-Amz headers.</summary>
    /// <param name="url">A URL without a query string.</param>
    /// <param name="body">JSON in UTF-8.</param>
    /// <param name="target">X-Amz-Target for AWS JSON 1.1, or null for REST. If set, Content-Type is signed too.</param>
    public HttpRequestMessage Post(Uri url, byte[] body, DateTimeOffset now, string? target = null)
    {
        var time = now.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);
        var type = target is null ? null : "application/x-amz-json-1.1";

        // The signature needs the headers in alphabetical order.
        List<(string Name, string? Value)> headers =
        [
            ("Content-Type", type),
            ("Host", url.Authority),
            ("X-Amz-Date", time),
            ("X-Amz-Security-Token", sessionToken),
            ("X-Amz-Target", target),
        ];
        headers.RemoveAll(header => header.Value is null);
        var names = string.Join(';', headers.Select(header => header.Name.ToLowerInvariant()));
        var headerLines = string.Concat(headers.Select(header => $"{header.Name.ToLowerInvariant()}:{header.Value}\n"));
        var canonical = Encoding.UTF8.GetBytes($"POST\n{url.AbsolutePath}\n\n{headerLines}\n{names}\n{HashToHex(body)}");
        var date = time[..8];
        var scope = $"{date}/{region}/{service}/aws4_request";
        var stringToSign = Encoding.UTF8.GetBytes($"{Algorithm}\n{time}\n{scope}\n{HashToHex(canonical)}");
        var signingKey = RequestSigningKey.Derive(secret, date, region, service);
        var signature = Convert.ToHexStringLower(HMACSHA256.HashData(signingKey, stringToSign));

        var request = new HttpRequestMessage(HttpMethod.Post, url) { Content = new ByteArrayContent(body) };
        request.Content.Headers.ContentType = new(type ?? "application/json");
        foreach (var (name, value) in headers.Where(header => header.Name.StartsWith("X-Amz-", StringComparison.Ordinal)))
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        request.Headers.TryAddWithoutValidation("Authorization", $"{Algorithm} Credential={accessKeyId}/{scope}, SignedHeaders={names}, Signature={signature}");
        return request;
    }

    private static string HashToHex(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));
}
