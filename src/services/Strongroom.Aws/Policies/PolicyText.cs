using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Aws.Policies;

/// <summary>JSON can escape half of a surrogate pair, which is not a character. Earlier releases stored such policies if only a Sid or Id had it.</summary>
public static class PolicyText
{
    /// <summary>Returns the policy in another layout, or unchanged if it can't be formatted.</summary>
    public static string Format(string document, JsonSerializerOptions? layout = null) => TryFormat(document, layout) ?? document;

    /// <param name="document">Valid JSON, or null for a policy that was derived from others.</param>
    /// <exception cref="PolicyException">A text of the policy is not Unicode.</exception>
    internal static void RequireUnicode(string? document)
    {
        if (document is not null && TryFormat(document, null) is null)
        {
            throw new PolicyException(@"A text has half of a surrogate pair (\ud800 to \udfff), which is not a character. Remove that escape.");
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
