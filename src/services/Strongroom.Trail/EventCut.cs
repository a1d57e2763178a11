using System.Text.Json.Nodes;

namespace Strongroom.Trail;

/// <summary>Shortens the texts and lists that a caller has chosen, the longest first. The caller, the keys and the result stay whole.</summary>
internal static class EventCut
{
    // The ARN of an alias fits.
    private const int MaxName = 400;
    private const int MaxParameters = 32;

    // The longest policy that an API's model accepts.
    private const int MaxRights = 128 << 10;

    private static readonly string[] PolicyNames = ["policy", "policyDocument", "assumeRolePolicyDocument", "rights"];

    private static readonly string[] ChosenByCaller = ["awsRegion", "userAgent", "errorMessage", "requestParameters", "responseElements"];
    private static readonly (int Text, int Items)[] Steps = [(1024, 64), (512, 32), (128, 32), (64, 8), (32, 0)];

    /// <summary>Cuts the event in place. It tries stricter and stricter limits until the event fits.</summary>
    public static void Apply(JsonObject logged, int maxBytes)
    {
        foreach (var limits in Steps)
        {
            foreach (var name in ChosenByCaller.Where(logged.ContainsKey))
            {
                logged[name] = Cut(logged[name], limits, depth: 0);
            }

            // The JSON has only ASCII characters, so its length is its size in bytes.
            if (logged.ToJsonString().Length <= maxBytes)
            {
                return;
            }
        }
    }

    /// <summary>Like <see cref="Apply"/>, but keeps policies whole, or padding could hide a permission.</summary>
    /// <returns>Whether anything was cut.</returns>
    public static bool ApplyToChange(JsonObject logged, int maxBytes)
    {
        var parameters = logged["requestParameters"] as JsonObject ?? [];

        // Take the policies out, cut the rest, and put them back.
        var policies = parameters.Where(parameter => PolicyNames.Contains(parameter.Key) && $"{parameter.Value}".Length <= MaxRights).ToList();
        policies.ForEach(parameter => parameters.Remove(parameter.Key));
        var isLong = logged.ToJsonString().Length > maxBytes;
        if (isLong)
        {
            Apply(logged, maxBytes);
        }

        policies.ForEach(parameter => logged["requestParameters"]![parameter.Key] = parameter.Value);
        return isLong;
    }

    // Copies a value with shorter texts and lists. Depth 0 is a member of the event, and depth 1 is a parameter.
    private static JsonNode? Cut(JsonNode? value, (int Text, int Items) max, int depth)
    {
        switch (value)
        {
            case JsonObject members:
                var shortened = new JsonObject();
                foreach (var (name, member) in members.Take(depth == 0 ? MaxParameters : max.Items))
                {
                    shortened[Shorten(name, max.Text)] = Cut(member, max, depth + 1);
                }

                return shortened;
            case JsonArray items:
                var kept = items.DistinctBy(item => item?.ToJsonString()).Take(max.Items);
                return new JsonArray([.. kept.Select(item => Cut(item, max, depth + 1))]);
            case JsonValue scalar when scalar.TryGetValue(out string? text):
                return depth == 1 && LooksLikeName(text) ? text : Shorten(text, max.Text);
            default:
                return value?.DeepClone();
        }
    }

    // Whether a text looks like a name, id or ARN. Such parameters stay whole, because searches find calls by them.
    private static bool LooksLikeName(string text) =>
        text.Length <= MaxName && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is ':' or '/' or '_' or '-' or '.' or '@' or '=' or ',');

    private static string Shorten(string text, int max)
    {
        if (text.Length <= max)
        {
            return text;
        }

        var length = char.IsLowSurrogate(text[max]) ? max - 1 : max; // Don't split a surrogate pair.
        return text[..length] + "…";
    }
}
