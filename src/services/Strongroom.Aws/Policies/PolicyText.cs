using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Aws.Policies;

/// <summary>JSON can escape half of a surrogate pair, which is not a character. Earlier releases stored such policies if only a Sid or Id had it.</summary>
public static class PolicyText
{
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
    internal static void RequireLabels(string? document)
    {
        var root = JsonNode.Parse(document ?? "{}")!;
        JsonNode?[] statements = root["Statement"] is JsonArray list ? [.. list] : [root["Statement"]];
        var labels = Array.ConvertAll(statements, statement => statement?["Sid"]);
        if (labels.Append(root["Id"]).Any(label => label is JsonObject or JsonArray))
        {
            throw new PolicyException("Id and Sid must be strings.");
        }

        var counts = labels.Select(label => $"{label}").Where(label => label.Length > 0).CountBy(label => label);
        if (counts.FirstOrDefault(count => count.Value > 1).Key is { } repeated)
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
