using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Strongroom.Aws.Identities;

/// <summary>The tags of entities and sessions. Keys are compared without regard to case. An empty set is null.</summary>
internal static partial class TagSet
{
    private const int MaxTags = 50;

    public static IEnumerable<(string Key, string Value)> ReadFrom(JsonNode? list) =>
        (list?.AsArray() ?? []).Select(tag => ((string?)tag!["Key"] ?? "", (string?)tag["Value"] ?? ""));

    /// <summary>Adds tags, or replaces those with the same keys.</summary>
    /// <exception cref="IdentityException">A tag is not valid, or there are too many.</exception>
    public static Dictionary<string, string>? Add(Dictionary<string, string>? tags, IEnumerable<(string Key, string Value)> added)
    {
        Dictionary<string, string> all = new(StringComparer.OrdinalIgnoreCase);
        foreach (var (key, value) in added)
        {
            var hasValidLengths = key.Length is > 0 and <= 128 && value.Length <= 256;
            if (!hasValidLengths || !Letters().IsMatch(key + value) || key.StartsWith("aws:", StringComparison.OrdinalIgnoreCase))
            {
                throw IdentityException.Invalid(
                    $"Tag {all.Count + 1} is not valid. Keys have 1 to 128 letters, digits, spaces and _.:/=+-@, and values up to 256. Keys can't begin with aws:."
                );
            }

            if (!all.TryAdd(key, value))
            {
                throw IdentityException.Invalid($"The tag key {key} is given twice. Tag keys are case insensitive.");
            }
        }

        foreach (var (key, value) in tags ?? [])
        {
            all.TryAdd(key, value); // An added tag wins over the old one with its key.
        }

        return all.Count <= MaxTags ? SortedOrNull(all) : throw IdentityException.Limit($"There would be {all.Count} tags, but the maximum is {MaxTags}.");
    }

    public static Dictionary<string, string>? Remove(Dictionary<string, string>? tags, string[] keys) =>
        SortedOrNull((tags ?? []).Where(tag => !keys.Contains(tag.Key, StringComparer.OrdinalIgnoreCase)));

    /// <summary>Sets a condition key for each tag, such as aws:PrincipalTag/team.</summary>
    public static void SetTags(this Dictionary<string, string[]> context, string prefix, Dictionary<string, string>? tags)
    {
        foreach (var (key, value) in tags ?? Enumerable.Empty<KeyValuePair<string, string>>())
        {
            context[$"{prefix}/{key}"] = [value];
        }
    }

    /// <summary>Sets the condition keys for the tags of the entity that a request names, and for the tags in the request.</summary>
    public static void SetTags(this Dictionary<string, string[]> context, IIamEntity? resource, Dictionary<string, string>? requested)
    {
        context.SetTags("aws:ResourceTag", resource?.Tags);
        context.SetTags("iam:ResourceTag", resource?.Tags);
        context.SetTags("aws:RequestTag", requested);
        context["aws:TagKeys"] = [.. (requested ?? []).Keys];
    }

    private static Dictionary<string, string>? SortedOrNull(IEnumerable<KeyValuePair<string, string>> tags) =>
        tags.OrderBy(tag => tag.Key, StringComparer.Ordinal).ToArrayOrNull()?.ToDictionary();

    [GeneratedRegex(@"\A[\p{L}\p{Z}\p{N}_.:/=+\-@]*\z")]
    private static partial Regex Letters();
}
