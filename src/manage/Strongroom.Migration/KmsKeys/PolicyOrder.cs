using System.Text.Json;

namespace Strongroom.Migration.KmsKeys;

/// <summary>Compares key policies statement by statement. If that does not prove a result, the answer is false.</summary>
internal static class PolicyOrder
{
    /// <summary>Whether <paramref name="policy"/> certainly allows nothing that <paramref name="limit"/> does not allow.</summary>
    public static bool AllowsNoMoreThan(string policy, string limit)
    {
        try
        {
            if (policy == limit)
            {
                return true;
            }

            return JsonNode.Parse(policy) is JsonObject inner && JsonNode.Parse(limit) is JsonObject outer && AllowsNoMoreThan(inner, outer);
        }
        catch (Exception unreadable) when (unreadable is JsonException or ArgumentException)
        {
            return false;
        }
    }

    // The limit must allow all that the policy allows. The policy must deny all that the limit denies.
    // The versions must match, because they decide whether policy variables are replaced.
    private static bool AllowsNoMoreThan(JsonObject policy, JsonObject limit) =>
        policy.Field("Version") == limit.Field("Version")
        && Statements(policy, denies: false).All(allow => Statements(limit, denies: false).Any(wider => Covers(wider, allow)))
        && Statements(limit, denies: true).All(deny => Statements(policy, denies: true).Any(wider => Covers(wider, deny)));

    private static IEnumerable<JsonObject> Statements(JsonObject policy, bool denies) =>
        AsList(policy["Statement"]).OfType<JsonObject>().Where(statement => (statement.Field("Effect") == "Deny") == denies);

    /// <summary>Whether <paramref name="wide"/> applies to every request that <paramref name="narrow"/> applies to.</summary>
    private static bool Covers(JsonObject wide, JsonObject narrow) =>
        wide.Concat(narrow).All(member => CoversMember(member.Key, wide[member.Key], narrow[member.Key]));

    private static bool CoversMember(string name, JsonNode? wide, JsonNode? narrow) =>
        name switch
        {
            "Sid" => true,
            "Action" => AsList(narrow).All(action => AsList(wide).Any(pattern => Matches($"{pattern}", $"{action}"))),
            "Principal" => Flatten(narrow).IsSubsetOf(Flatten(wide)),
            "Condition" when wide is null => true,
            _ => Flatten(narrow).SetEquals(Flatten(wide)),
        };

    private static bool Matches(string pattern, string action) =>
        pattern.EndsWith('*')
            ? action.StartsWith(pattern[..^1], StringComparison.OrdinalIgnoreCase)
            : action.Equals(pattern, StringComparison.OrdinalIgnoreCase);

    // A single value means the same as a list with this value.
    private static List<JsonNode?> AsList(JsonNode? node) =>
        node switch
        {
            null => [],
            JsonArray list => [.. list],
            _ => [node],
        };

    /// <summary>Returns the path of each JSON value. For example, {"a":{"b":1}} gives "a\0b\01".</summary>
    private static HashSet<string> Flatten(JsonNode? node) =>
        node switch
        {
            JsonObject members => [.. members.SelectMany(member => Flatten(member.Value), (member, leaf) => $"{member.Key}\0{leaf}")],
            JsonArray and [] => ["\0"], // An empty list must differ from a missing member.
            _ => [.. AsList(node).Select(item => $"{item}")],
        };
}
