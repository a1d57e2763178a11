using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Xml;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;

namespace Strongroom.Aws.Sts;

/// <summary>Writes the responses of STS. They are XML, or JSON if the header Accept asks for it, as aws-iam-authenticator does.</summary>
internal static class StsAnswer
{
    private const string Json = "application/json";
    private static readonly XNamespace Space = $"https://sts.amazonaws.com/doc/{StsProtocol.Version}/";

    /// <param name="result">Contains only objects, texts and times. A time is a number of seconds since 1970.</param>
    public static Task WriteAsync(HttpContext http, string action, JsonObject result, string requestId)
    {
        var (name, members) = (
            $"{action}Response",
            new JsonObject
            {
                [$"{action}Result"] = result,
                ["ResponseMetadata"] = new JsonObject { ["RequestId"] = requestId },
            }
        );
        return WantsJson(http)
            ? WriteAsync(http, StatusCodes.Status200OK, new JsonObject { [name] = members })
            : WriteAsync(http, StatusCodes.Status200OK, Element(name, members));
    }

    public static Task WriteErrorAsync(HttpContext http, string requestId, int status, string code, string message)
    {
        var members = new JsonObject
        {
            ["Error"] = new JsonObject
            {
                ["Type"] = "Sender",
                ["Code"] = code,
                ["Message"] = Printable(message),
            },
            ["RequestId"] = requestId,
        };
        return WantsJson(http) ? WriteAsync(http, status, members) : WriteAsync(http, status, Element("ErrorResponse", members));
    }

    // Some HTTP libraries list JSON among other types by default. Their SDKs expect XML.
    private static bool WantsJson(HttpContext http) => string.Equals(http.Request.Headers.Accept, Json, StringComparison.OrdinalIgnoreCase);

    private static XElement Element(string name, JsonNode value) =>
        value is JsonObject members ? new XElement(Space + name, members.Select(member => Element(member.Key, member.Value!)))
        : value.AsValue().TryGetValue(out long seconds)
            ? new XElement(Space + name, DateTimeOffset.FromUnixTimeSeconds(seconds).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture))
        : new XElement(Space + name, value.GetValue<string>());

    private static Task WriteAsync(HttpContext http, int status, JsonObject answer) => WriteAsync(http, status, Json, JsonText.Bytes(answer));

    private static Task WriteAsync(HttpContext http, int status, XElement answer) =>
        WriteAsync(http, status, "text/xml", Encoding.UTF8.GetBytes(answer.ToString()));

    private static async Task WriteAsync(HttpContext http, int status, string type, byte[] content)
    {
        (http.Response.StatusCode, http.Response.ContentType, http.Response.ContentLength) = (status, type, content.Length);
        await http.Response.Body.WriteAsync(content, http.RequestAborted);
    }

    // XML 1.0 does not allow control characters, not even escaped, and messages quote the client's input.
    private static string Printable(string text) => string.Concat(text.Select(letter => XmlConvert.IsXmlChar(letter) ? letter : '?'));
}
