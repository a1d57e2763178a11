using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Xml;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;

namespace Strongroom.Aws.Serving;

/// <summary>Writes the responses of STS and IAM. They are XML, or JSON if the header Accept asks for it, as aws-iam-authenticator does.</summary>
internal sealed class QueryAnswer(string service, string version)
{
    private const string Json = "application/json";
    private readonly XNamespace _xmlNamespace = $"https://{service}.amazonaws.com/doc/{version}/";

    /// <param name="result">Values of type long must be Unix times in seconds. XML omits members that are null.</param>
    public Task WriteAsync(HttpContext http, string action, JsonObject result, string requestId)
    {
        var name = $"{action}Response";
        var members = new JsonObject
        {
            [$"{action}Result"] = result,
            ["ResponseMetadata"] = new JsonObject { ["RequestId"] = requestId },
        };
        return WantsJson(http)
            ? WriteAsync(http, StatusCodes.Status200OK, new JsonObject { [name] = members })
            : WriteAsync(http, StatusCodes.Status200OK, ToXml(name, members));
    }

    public Task WriteErrorAsync(HttpContext http, string requestId, int status, string code, string message)
    {
        var members = new JsonObject
        {
            ["Error"] = new JsonObject
            {
                ["Type"] = "Sender",
                ["Code"] = code,
                ["Message"] = ReplaceNonXmlChars(message),
            },
            ["RequestId"] = requestId,
        };
        return WantsJson(http) ? WriteAsync(http, status, members) : WriteAsync(http, status, ToXml("ErrorResponse", members));
    }

    // Accept must be exactly JSON. Some SDKs that expect XML list JSON among other types by default.
    private static bool WantsJson(HttpContext http) => string.Equals(http.Request.Headers.Accept, Json, StringComparison.OrdinalIgnoreCase);

    private XElement ToXml(string name, JsonNode value) =>
        value switch
        {
            JsonObject members => new(
                _xmlNamespace + name,
                members.Where(member => member.Value is not null).Select(member => ToXml(member.Key, member.Value!))
            ),
            JsonArray items => new(_xmlNamespace + name, items.Select(item => ToXml("member", item!))),
            JsonValue time when time.TryGetValue(out long seconds) => new(
                _xmlNamespace + name,
                DateTimeOffset.FromUnixTimeSeconds(seconds).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture)
            ),
            _ => new(_xmlNamespace + name, ReplaceNonXmlChars(value.ToString())),
        };

    private static Task WriteAsync(HttpContext http, int status, JsonObject answer) => WriteAsync(http, status, Json, JsonText.Bytes(answer));

    private static Task WriteAsync(HttpContext http, int status, XElement answer) =>
        WriteAsync(http, status, "text/xml", Encoding.UTF8.GetBytes(answer.ToString()));

    private static async Task WriteAsync(HttpContext http, int status, string type, byte[] content)
    {
        http.Response.StatusCode = status;
        await http.Response.WriteBodyAsync(type, content, http.RequestAborted);
    }

    // XML 1.0 does not allow control characters, not even escaped, and messages quote the client's input.
    private static string ReplaceNonXmlChars(string text)
    {
        static bool IsAllowed(Rune letter) => !letter.IsBmp || XmlConvert.IsXmlChar((char)letter.Value);
        return string.Concat(text.EnumerateRunes().Select(letter => IsAllowed(letter) ? letter : new Rune('?')));
    }
}
