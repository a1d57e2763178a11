using System.Text.Encodings.Web;
using System.Text.Json;

namespace Strongroom.WebConsole.Serving;

/// <summary>Reads the answers of the APIs. A member that is absent is empty, so pages need no checks.</summary>
internal static class Answers
{
    // The text is escaped later, when it becomes part of a page.
    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Text(this JsonNode? node, string name) => (node as JsonObject)?[name]?.ToString() ?? "";

    public static bool Flag(this JsonNode? node, string name) => node.Text(name) == "true";

    public static double Number(this JsonNode? node, string name) => node?[name]?.GetValue<double>() ?? 0;

    public static DateTimeOffset? Moment(this JsonNode? node, string name) =>
        node?[name] is null ? null : DateTimeOffset.FromUnixTimeMilliseconds((long)(node.Number(name) * 1000));

    public static JsonNode[] Items(this JsonNode? node, string name) => [.. (node?[name] as JsonArray ?? []).OfType<JsonNode>()];

    public static string[] Texts(this JsonNode? node, string name) => [.. node.Items(name).Select(item => item.ToString())];

    /// <summary>Collects a list from all pages. readPage gets the previous page's marker, or null at first.</summary>
    public static async Task<List<JsonNode>> ReadPagesAsync(Func<string?, Task<JsonObject>> readPage, string member, string next)
    {
        List<JsonNode> items = [];
        string? marker = null;
        do
        {
            var page = await readPage(marker);
            items.AddRange(page.Items(member));
            marker = page.Text(next).OrNull();
        } while (marker is not null);

        return items;
    }

    public static JsonArray ToJson(this IEnumerable<string> texts) => Aws.Members.TextArray(texts);

    public static string Indented(this JsonNode node) => node.ToJsonString(Readable);

    /// <summary>Indents a policy. If that is not possible, returns it unchanged.</summary>
    public static string IndentedPolicy(this string policy) => Aws.Policies.PolicyText.Format(policy, Readable);

    /// <summary>Returns the part of an ARN or alias after the first slash, or all of it if it has none.</summary>
    public static string ShortName(this string arn) => arn[(arn.IndexOf('/', StringComparison.Ordinal) + 1)..];

    public static string? OrNull(this string text) => text.Length == 0 ? null : text;
}
