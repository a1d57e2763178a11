using Microsoft.AspNetCore.Http;
using Strongroom.Aws.SigV4;

namespace Strongroom.Aws.Tests.SigV4;

public sealed class IncomingSignatureTests
{
    [Theory]
    [InlineData("AWS4-HMAC-SHA256 Credential=hush/hush/20260101/eu/kms/aws4_request, SignedHeaders=host, Signature=00")]
    [InlineData("AWS4-HMAC-SHA256 hush")]
    [InlineData("hush Credential=key/20260101/eu/kms/aws4_request, SignedHeaders=host, Signature=00")]
    [InlineData("AWS4-HMAC-SHA256 Credential=key/20260101/eu/kms/aws4_request, SignedHeaders=host;x-amz-security-token, Signature=00")]
    public void Cause_of_a_refusal_repeats_no_secret(string authorization)
    {
        var request = new DefaultHttpContext().Request;
        (request.Method, request.Path, request.Host) = ("POST", "/", new("localhost"));
        request.Headers.Authorization = authorization;
        request.Headers["X-Amz-Date"] = "20260101T000000Z";
        request.Headers["X-Amz-Security-Token"] = "hush";

        var cause = IncomingSignature.FindRefusalReason(request, [], "kms", _ => "secret", new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

        Assert.NotNull(cause);
        Assert.DoesNotContain("hush", cause, StringComparison.Ordinal);
    }
}
