using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Strongroom.Aws.Serving;

/// <summary>
/// Tells browsers which web pages may call the APIs (CORS). The pages must still sign their requests. The server uses no cookies, so it
/// never allows credentials.
/// </summary>
/// <param name="read">Returns the allowed origins, as results of <see cref="Parse"/>. Called for each request of a page.</param>
/// <param name="answer">Handles all requests except those in which a browser asks for permission.</param>
public sealed class WebOrigins(Func<IReadOnlyList<string>> read, RequestDelegate answer)
{
    /// <summary>Allows all pages, as AWS does.</summary>
    public const string All = "*";

    // SDKs read the request's id, correct their clock by the date, and refuse a response in CBOR if they can't read its protocol.
    private const string ReadableHeaders = $"x-amzn-RequestId, Date, {CborProtocol.ProtocolHeader}";
    private const string SecondsToRemember = "600";

    /// <summary>Returns an origin in the form in which browsers send it, or null if the text is not an origin.</summary>
    /// <param name="text">For example https://app.example:8443, or <see cref="All"/>.</param>
    public static string? Parse(string text)
    {
        if (text == All)
        {
            return All;
        }

        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url is not { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/", Fragment: "" })
        {
            return null;
        }

        var host = url.HostNameType == UriHostNameType.IPv6 ? url.Host : url.IdnHost;
        return url.IsDefaultPort ? $"{url.Scheme}://{host}" : $"{url.Scheme}://{host}:{url.Port}";
    }

    internal Task AnswerAsync(HttpContext http)
    {
        var request = http.Request;
        var response = http.Response;
        if (request.Headers.Origin is not [{ } origin])
        {
            return answer(http);
        }

        var allowed = read();
        var isAllowed = allowed.Contains(origin) || allowed.Contains(All);
        response.Headers.Vary = "Origin";
        if (isAllowed)
        {
            response.Headers.AccessControlAllowOrigin = allowed.Contains(origin) ? origin : All;
            response.Headers.AccessControlExposeHeaders = ReadableHeaders;
        }

        var isPreflight = HttpMethods.IsOptions(request.Method) && request.Headers.AccessControlRequestMethod.Count > 0;
        if (!isPreflight)
        {
            return answer(http);
        }

        if (!isAllowed)
        {
            response.StatusCode = StatusCodes.Status403Forbidden;
            response.ContentType = "text/plain; charset=utf-8";
            return response.WriteAsync("Pages of this origin may not call this endpoint. To allow them, run: strongroom endpoint cors set ORIGIN\n");
        }

        response.Headers.AccessControlAllowMethods = "GET, POST";
        response.Headers.AccessControlAllowHeaders = EmptyUnlessAscii(request.Headers.AccessControlRequestHeaders);
        response.Headers.AccessControlMaxAge = SecondsToRemember;
        return Task.CompletedTask;
    }

    // Empty unless all is printable ASCII. Kestrel accepts other characters in requests, but refuses to send them.
    private static StringValues EmptyUnlessAscii(StringValues asked) =>
        asked.ToString().AsSpan().ContainsAnyExceptInRange(' ', '~') ? StringValues.Empty : asked;
}
