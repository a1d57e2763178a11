using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Migration.LocalKms;

/// <summary>Finds the members of a local-kms file that have no effect. They are not refused, because local-kms ignores unknown members too.</summary>
internal static class UnreadMembers
{
    private static readonly string[] OfMaterial = ["BackingKeys", "PrivateKeyPem", "PrivateKeyHex"];

    public static IEnumerable<string> In(JsonObject seed) =>
        [
            .. UnknownMembers(seed, "the file", "Version", "Keys", "Aliases", "hsm", "roles"),
            .. seed["Keys"] is JsonObject groups ? groups.SelectMany(group => InGroup(group.Value, $"Keys.{group.Key}")) : InList(seed["Keys"], "Keys"),
            .. SeedEntry.AllOf(seed).SelectMany(InKey),
            .. InList(seed["Aliases"], "Aliases"),
            .. (seed["Aliases"] as JsonArray ?? []).OfType<JsonObject>().SelectMany(alias => UnknownMembers(alias, "an alias", "AliasName", "TargetKeyId")),
        ];

    private static IEnumerable<string> InGroup(JsonNode? group, string place) =>
        group is JsonObject lists ? lists.SelectMany(list => InList(list.Value, $"{place}.{list.Key}")) : PlaceIfPresent(group, place);

    private static IEnumerable<string> InList(JsonNode? list, string place) =>
        list is JsonArray entries
            ? entries.Index().Where(entry => entry.Item is not JsonObject).Select(entry => $"entry {entry.Index + 1} of {Printable.Text(place)}")
            : PlaceIfPresent(list, place);

    private static string[] PlaceIfPresent(JsonNode? member, string place) => member is null ? [] : [Printable.Text(place)];

    private static IEnumerable<string> InKey(SeedEntry key) =>
        [
            .. UnknownMembers(
                key.Entry,
                $"the key {key}",
                ["KeyId", "Metadata", "Material", "NextKeyRotation", .. key.Material == key.Entry ? OfMaterial : []]
            ),
            .. UnknownMembers(key.Metadata, $"the Metadata of the key {key}", "KeyId", "KeySpec", "KeyUsage", "Description", "Origin"),
            .. key.Material == key.Entry ? [] : UnknownMembers(key.Material, $"the Material of the key {key}", OfMaterial),
        ];

    private static IEnumerable<string> UnknownMembers(JsonObject members, string place, params string[] known) =>
        members.Select(member => member.Key).Except(known).Select(name => Printable.Text($"{name} in {place}"));
}
