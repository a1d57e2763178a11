using Microsoft.AspNetCore.Http;

namespace Strongroom.Aws.SigV4;

/// <summary>The parts of an HTTP request that Signature Version 4 covers, as sent, except the body.</summary>
/// <param name="Path">For example /. No path of this server has characters that would need encoding.</param>
/// <param name="Query">Without the question mark.</param>
internal sealed record SignedRequest(string Method, string Path, string Query, IHeaderDictionary Headers)
{
    public static SignedRequest Of(HttpRequest request) =>
        new(request.Method, request.Path.Value ?? "/", request.QueryString.Value is { Length: > 1 } query ? query[1..] : "", request.Headers);
}
