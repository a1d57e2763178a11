using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Aws.Policies;

/// <summary>JSON can escape half of a surrogate pair, which is not a character. Earlier releases stored such policies if only a Sid or Id had it.</summary>
public static class PolicyText
{
    /// <summary>Reformats the JSON, on one line by default. A document that can't be parsed stays as it is.</summary>
    public static string Format(string document, JsonSerializerOptions? layout = null) => TryFormat(document, layout) ?? document;

    /// <param name="document">Valid JSON, or null for a policy that was derived from others.</param>
    /// <exception cref="PolicyException">A text of the policy is not Unicode.</exception>
    internal static void RequireUnicode(string? document)
    {
        if (document is not null && TryFormat(document, layout: null) is null)
        {
            throw new PolicyException(@"A text has half of a surrogate pair (\ud800 to \udfff), which is not a character. Remove that escape.");
        }
    }

    /// <summary>Applies IAM's rules for Id and Sid. Key policies may repeat a Sid.</summary>
    /// <exception cref="PolicyException">One of them is not a string, or two statements have the same Sid.</exception>
    internal static void RequireValidIds(string? document)
    {
        var root = JsonNode.Parse(document ?? "{}")!;
        JsonNode?[] statements = root["Statement"] is JsonArray list ? [.. list] : [root["Statement"]];
        var sids = Array.ConvertAll(statements, statement => statement?["Sid"]);
        if (sids.Append(root["Id"]).Any(id => id is JsonObject or JsonArray))
        {
            throw new PolicyException("Id and Sid must be strings.");
        }

        var givenSids = sids.Select(id => $"{id}").Where(id => id.Length > 0);
        if (givenSids.GroupBy(id => id).FirstOrDefault(same => same.Count() > 1)?.Key is { } repeated)
        {
            throw new PolicyException($"Statement IDs (SID) in a single policy must be unique. Rename one of the statements {repeated}.");
        }
    }

    private static string? TryFormat(string document, JsonSerializerOptions? layout)
    {
        try
        {
            return JsonNode.Parse(document)?.ToJsonString(layout);
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }
}
