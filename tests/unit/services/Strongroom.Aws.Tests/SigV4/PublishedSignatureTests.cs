using System.Globalization;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.SigV4;

namespace Strongroom.Aws.Tests.SigV4;

/// <summary>
/// Signatures that AWS has published: the example in its IAM documentation, and its test suite for Signature Version 4
/// (aws-sig-v4-test-suite).
/// </summary>
public sealed class PublishedSignatureTests
{
    private const string Secret = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY";
    private const string Form = "application/x-www-form-urlencoded";

    [Theory]
    [InlineData(
        "iam",
        "GET",
        "Action=ListUsers&Version=2010-05-08",
        "iam.amazonaws.com",
        Form + "; charset=utf-8",
        "",
        "5d672d79c15b13162d9279b0855cfba6789a8edb4c82c400e06b5924a6f2b5d7"
    )]
    [InlineData("service", "GET", "", "example.amazonaws.com", null, "", "5fa00fa31553b73ebf1942676e86291e8372ff2a2260956d9b8aae1d763fbf31")]
    [InlineData(
        "service",
        "GET",
        "Param2=value2&Param1=value1",
        "example.amazonaws.com",
        null,
        "",
        "b97d918cfa904a5beff61c982a1b6f458b799221646efd99d3219ec94cdf2500"
    )]
    [InlineData("service", "POST", "", "example.amazonaws.com", Form, "Param1=value1", "ff11897932ad3f4e8b18135d722051e5ac45fc38421b1da7b9d196a0fe09473a")]
    public void Published_signatures_are_valid(string service, string method, string query, string host, string? contentType, string body, string signature)
    {
        var headers = new HeaderDictionary { ["Host"] = host, ["X-Amz-Date"] = "20150830T123600Z" };
        if (contentType is not null)
        {
            headers["Content-Type"] = contentType;
        }

        headers["Authorization"] =
            $"AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/{service}/aws4_request, SignedHeaders={(contentType is null ? "" : "content-type;")}host;x-amz-date, Signature={signature}";
        var request = new SignedRequest(method, "/", query, headers);
        var authorization = Authorization.Read(request, mayBePresigned: false);
        SignatureCheck.CheckScope(request, authorization, service, DateTimeOffset.Parse("2015-08-30T12:36:00Z", CultureInfo.InvariantCulture));
        SignatureCheck.Check(request, authorization, Secret, System.Text.Encoding.UTF8.GetBytes(body));
        Assert.Throws<SignatureException>(() => SignatureCheck.Check(request, authorization, Secret, [.. System.Text.Encoding.UTF8.GetBytes(body), 0]));
    }
}
