using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Tests.Serving;

/// <summary>Sends raw requests with every kind of wrong signature.</summary>
public sealed class SignatureTests(ServedApi api)
{
    private const string Mismatch = "The request signature we calculated does not match";

    private static readonly Dictionary<string, (Action<TestRequest> Change, string Code, string Message)> Wrong = new()
    {
        ["no signature"] = (request => request.Change = _ => null, "MissingAuthenticationTokenException", "Missing Authentication Token"),
        ["another scheme"] = (request => request.Change = _ => "Basic YTpi", "IncompleteSignatureException", "Unsupported AWS 'algorithm': 'Basic'"),
        ["another algorithm"] = (
            request => request.Change = header => header.Replace("SHA256", "SHA512", StringComparison.Ordinal),
            "IncompleteSignatureException",
            "Unsupported AWS 'algorithm'"
        ),
        ["no credential"] = (
            request => request.Change = header => header.Replace("Credential=", "C=", StringComparison.Ordinal),
            "IncompleteSignatureException",
            "requires 'Credential'"
        ),
        ["no signed headers"] = (
            request => request.Change = header => header.Replace("SignedHeaders=", "S=", StringComparison.Ordinal),
            "IncompleteSignatureException",
            "requires 'SignedHeaders'"
        ),
        ["no signature in the header"] = (
            request => request.Change = header => header.Split(", Signature")[0],
            "IncompleteSignatureException",
            "requires 'Signature'"
        ),
        ["a part without a value"] = (request => request.Change = header => header + ", x", "IncompleteSignatureException", "not a valid key=value pair"),
        ["a part twice"] = (request => request.Change = header => header + ", Signature=00", "IncompleteSignatureException", "not a valid key=value pair"),
        ["a credential of four parts"] = (
            request => request.Change = header => header.Replace("/aws4_request", "", StringComparison.Ordinal),
            "IncompleteSignatureException",
            "exactly 5 slash-delimited elements"
        ),
        ["a cut signature"] = (request => request.Change = header => header[..^2], "InvalidSignatureException", Mismatch),
        ["a signature that is not hexadecimal"] = (request => request.Change = header => header[..^2] + "xy", "InvalidSignatureException", Mismatch),
        ["an unknown key"] = (
            request => request.Key = request.Key with { Id = "AKIAUNKNOWN" },
            "UnrecognizedClientException",
            "security token included in the request is invalid"
        ),
        ["another secret"] = (request => request.Key = request.Key with { Secret = "x" }, "InvalidSignatureException", Mismatch),
        ["a token with a key that has none"] = (
            request => request.Headers["X-Amz-Security-Token"] = "abcd",
            "UnrecognizedClientException",
            "security token included in the request is invalid"
        ),
        ["no region"] = (request => request.Region = "eu-nowhere-1", "InvalidSignatureException", "valid region, not 'eu-nowhere-1'"),
        ["another service"] = (request => request.Service = "kms", "InvalidSignatureException", "correct service: 'cloudhsm'"),
        ["another terminator"] = (request => request.Terminator = "aws5", "InvalidSignatureException", "valid terminator"),
        ["another day"] = (request => request.Date = "20200101", "InvalidSignatureException", "Date in Credential scope does not match"),
        ["an old signature"] = (request => request.Time = DateTimeOffset.UtcNow.AddMinutes(-6), "InvalidSignatureException", "Signature expired"),
        ["a signature from the future"] = (
            request => request.Time = DateTimeOffset.UtcNow.AddMinutes(6),
            "InvalidSignatureException",
            "Signature not yet current"
        ),
        ["a time of another form"] = (
            request => request.Headers["X-Amz-Date"] = DateTimeOffset.UtcNow.ToString("yyyyMMdd", null) + "x",
            "IncompleteSignatureException",
            "ISO-8601"
        ),
        ["another body"] = (request => request.SentBody = "{ }"u8.ToArray(), "InvalidSignatureException", Mismatch),
        ["a body whose hash is another"] = (request => request.Headers["X-Amz-Content-Sha256"] = "UNSIGNED-PAYLOAD", "InvalidSignatureException", Mismatch),
        ["an operation that is not signed"] = (
            request => request.Unsigned.Add("X-Amz-Target"),
            "InvalidSignatureException",
            "'X-Amz-Target' must be a 'SignedHeader'"
        ),
        ["a time that is not signed"] = (request => request.Unsigned.Add("X-Amz-Date"), "InvalidSignatureException", "'X-Amz-Date' must be a 'SignedHeader'"),
        ["a host that is not signed"] = (request => request.Unsigned.Add("Host"), "InvalidSignatureException", "'Host' must be a 'SignedHeader'"),
    };

    public static TheoryData<string> Ways => [.. Wrong.Keys];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Wrong_signature_is_refused_with_the_error_of_AWS(string way)
    {
        var (change, code, message) = Wrong[way];
        var request = new TestRequest { Key = api.Admin };
        change(request);
        var (status, text) = await request.SendAsync(api.Url);
        var error = JsonNode.Parse(text)!;
        Assert.Equal((400, code), (status, error["__type"]!.GetValue<string>()));
        Assert.Contains(message, error["Message"]!.GetValue<string>(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-4)]
    [InlineData(0)]
    [InlineData(4)]
    public async Task Clock_may_differ_by_minutes(int minutes) =>
        Assert.Equal(200, (await new TestRequest { Key = api.Admin, Time = DateTimeOffset.UtcNow.AddMinutes(minutes) }.SendAsync(api.Url)).Status);

    [Fact]
    public async Task Deleted_key_is_refused_immediately()
    {
        var key = api.AddUser("leaver", """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""");
        Assert.Equal(200, (await new TestRequest { Key = key }.SendAsync(api.Url)).Status);
        api.Identities.Change(record => record.WithoutKey(key.Id));
        Assert.Contains("UnrecognizedClientException", (await new TestRequest { Key = key }.SendAsync(api.Url)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Disabled_key_is_refused_until_it_is_enabled()
    {
        var key = api.AddUser("away", """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""");
        api.Identities.Change(record => record.WithKeyDisabled(key.Id, isDisabled: true));
        Assert.Contains("UnrecognizedClientException", (await new TestRequest { Key = key }.SendAsync(api.Url)).Text, StringComparison.Ordinal);
        api.Identities.Change(record => record.WithKeyDisabled(key.Id, isDisabled: false));
        Assert.Equal(200, (await new TestRequest { Key = key }.SendAsync(api.Url)).Status);
    }
}
