using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Migration.LocalKms;

/// <summary>Refuses the members of a local-kms file that would have no effect. A misspelt member can leave a key without its material or alias.</summary>
internal static class UnreadMembers
{
    private static readonly string[] MaterialMembers = ["BackingKeys", "PrivateKeyPem", "PrivateKeyHex"];

    /// <exception cref="FormatException">The file has such members.</exception>
    public static void Refuse(JsonObject seed)
    {
        if (Find(seed).ToArray() is [_, ..] places)
        {
            throw new FormatException($"{string.Join(", ", places)} would have no effect. Correct the spelling and the indentation, or remove it");
        }
    }

    private static IEnumerable<string> Find(JsonObject seed) =>
        [
            .. UnknownMembers(seed, "the file", "Version", "Keys", "Aliases", "hsm", "roles"),
            .. seed["Keys"] is JsonObject groups ? groups.SelectMany(group => FindInGroup(group.Value, $"Keys.{group.Key}")) : FindInList(seed["Keys"], "Keys"),
            .. SeedEntry.ReadAll(seed).SelectMany(FindInKey),
            .. FindInList(seed["Aliases"], "Aliases"),
            .. (seed["Aliases"] as JsonArray ?? []).OfType<JsonObject>().SelectMany(alias => UnknownMembers(alias, "an alias", "AliasName", "TargetKeyId")),
        ];

    private static IEnumerable<string> FindInGroup(JsonNode? group, string place) =>
        group is JsonObject lists ? lists.SelectMany(list => FindInList(list.Value, $"{place}.{list.Key}")) : PlaceIfPresent(group, place);

    // Names each entry that is not a YAML mapping. If the node is not a list at all, names the node itself.
    private static IEnumerable<string> FindInList(JsonNode? list, string place) =>
        list is JsonArray entries
            ? entries.Index().Where(entry => entry.Item is not JsonObject).Select(entry => $"entry {entry.Index + 1} of {Printable.Text(place)}")
            : PlaceIfPresent(list, place);

    private static string[] PlaceIfPresent(JsonNode? member, string place) => member is null ? [] : [Printable.Text(place)];

    private static IEnumerable<string> FindInKey(SeedEntry key)
    {
        var hasInlineMaterial = key.Material == key.Entry;
        string[] known = ["KeyId", "Metadata", "Material", "NextKeyRotation", .. hasInlineMaterial ? MaterialMembers : []];
        return
        [
            .. UnknownMembers(key.Entry, $"the key {key}", known),
            .. UnknownMembers(key.Metadata, $"the Metadata of the key {key}", "KeyId", "KeySpec", "KeyUsage", "Description", "Origin"),
            .. hasInlineMaterial ? [] : UnknownMembers(key.Material, $"the Material of the key {key}", MaterialMembers),
        ];
    }

    private static IEnumerable<string> UnknownMembers(JsonObject members, string place, params string[] known) =>
        members.Select(member => member.Key).Except(known).Select(name => Printable.Text($"{name} in {place}"));
}
