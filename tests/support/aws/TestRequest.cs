using System.Globalization;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Strongroom.Aws.Identities;

namespace Strongroom.Tests;

/// <summary>Signs a request like a client. Tests can change a part of it before or after signing.</summary>
internal sealed class TestRequest
{
    private static readonly HttpClient Http = new();

    public HttpClient Client { get; set; } = Http;

    public string Method { get; set; } = "POST";

    public string Path { get; set; } = "/";

    public string Query { get; set; } = "";

    public string Body { get; set; } = "{}";

    /// <summary>The body to sign and send instead of <see cref="Body"/>.</summary>
    public byte[]? BinaryBody { get; set; }

    /// <summary>The body to send instead of the signed one.</summary>
    public byte[]? SentBody { get; set; }

    public Dictionary<string, string> Headers { get; } =
        new(StringComparer.OrdinalIgnoreCase) { ["X-Amz-Target"] = "BaldrApiService.DescribeClusters", ["Content-Type"] = "application/x-amz-json-1.1" };

    /// <summary>Headers to send without signing them.</summary>
    public HashSet<string> Unsigned { get; } = new(StringComparer.OrdinalIgnoreCase);

    public required AccessKey Key { get; set; }

    public DateTimeOffset Time { get; set; } = DateTimeOffset.UtcNow;

    public string? Date { get; set; }

    public string Region { get; set; } = "xx-central-1";

    public string Service { get; set; } = "cloudhsm";

    public string Terminator { get; set; } = "aws4_request";

    /// <summary>Changes the finished header Authorization. If it returns null, the header is omitted.</summary>
    public Func<string, string?> Change { get; set; } = header => header;

    /// <summary>Returns a presigned URL for GetCallerIdentity.</summary>
    public static Uri Presign(Uri server, AccessKey key, DateTimeOffset signed, int expires)
    {
        var time = signed.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        var scope = $"{time[..8]}/xx-central-1/sts/aws4_request";
        var query =
            $"Action=GetCallerIdentity&Version=2011-06-15&X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential={Uri.EscapeDataString($"{key.Id}/{scope}")}"
            + $"&X-Amz-Date={time}&X-Amz-Expires={expires}&X-Amz-SignedHeaders=host";
        return new Uri(server, $"/?{query}&X-Amz-Signature={Sign(key, time, scope, $"GET\n/\n{query}\nhost:{server.Authority}\n\nhost\n{Hash("")}")}");
    }

    public static TestRequest Sts(AccessKey key, string action)
    {
        var request = new TestRequest
        {
            Key = key,
            Service = "sts",
            Body = $"Action={action}&Version=2011-06-15",
        };
        request.Headers.Remove("X-Amz-Target");
        request.Headers["Content-Type"] = "application/x-www-form-urlencoded; charset=utf-8";
        return request;
    }

    /// <summary>Sends the request and returns the status and text of the response.</summary>
    public async Task<(int Status, string Text)> SendAsync(Uri server)
    {
        using var answer = await ExchangeAsync(server);
        return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
    }

    public async Task<HttpResponseMessage> ExchangeAsync(Uri server)
    {
        var body = BinaryBody ?? Encoding.UTF8.GetBytes(Body);
        var time = Time.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        Headers.TryAdd("X-Amz-Date", time);
        Headers["Host"] = server.Authority;
        var signed = Headers
            .Where(header => !Unsigned.Contains(header.Key))
            .Select(header => (Name: header.Key.ToLowerInvariant(), header.Value))
            .OrderBy(header => header.Name, StringComparer.Ordinal)
            .ToArray();
        var names = string.Join(';', signed.Select(header => header.Name));
        var canonical =
            $"{Method}\n{Path}\n{Query}\n{string.Concat(signed.Select(header => $"{header.Name}:{header.Value}\n"))}\n{names}\n{Convert.ToHexStringLower(SHA256.HashData(body))}";
        var scope = $"{Date ?? time[..8]}/{Region}/{Service}/{Terminator}";
        var signature = Sign(Key, time, scope, canonical);

        using var message = new HttpRequestMessage(new HttpMethod(Method), new Uri(server, Query.Length > 0 ? $"{Path}?{Query}" : Path));
        if (Method == "POST")
        {
            message.Content = new ByteArrayContent(SentBody ?? body);
            message.Content.Headers.ContentType = Headers.TryGetValue("Content-Type", out var type) ? MediaTypeHeaderValue.Parse(type) : null;
        }

        foreach (var (name, value) in Headers.Where(header => !header.Key.Equals("Content-Type", StringComparison.OrdinalIgnoreCase)))
        {
            message.Headers.TryAddWithoutValidation(name, value);
        }

        if (Change($"AWS4-HMAC-SHA256 Credential={Key.Id}/{scope}, SignedHeaders={names}, Signature={signature}") is { } authorization)
        {
            message.Headers.TryAddWithoutValidation("Authorization", authorization);
        }

        var answer = await Client.SendAsync(message, TestContext.Current.CancellationToken);
        Assert.True(answer.Headers.Contains("x-amzn-RequestId") && answer.Headers.Date is not null);
        return answer;
    }

    private static string Sign(AccessKey owner, string time, string scope, string canonical)
    {
        var key = scope
            .Split('/')
            .Aggregate(Encoding.UTF8.GetBytes("AWS4" + owner.Secret), (key, part) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(part)));
        return Convert.ToHexStringLower(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"AWS4-HMAC-SHA256\n{time}\n{scope}\n{Hash(canonical)}")));
    }

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
