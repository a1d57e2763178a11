using Strongroom.Migration.KmsKeys;

namespace Strongroom.Migration.LocalKms;

/// <summary>A key as a seed file describes it, in any of the three layouts that local-kms has had.</summary>
/// <param name="List">The name of the entry's list, such as Aes or Rsa. Empty in the layouts that have only one list.</param>
internal sealed record SeedEntry(string List, JsonObject Entry)
{
    public JsonObject Metadata => Entry[nameof(Metadata)] as JsonObject ?? [];

    public string Id => (Entry.ContainsKey("KeyId") ? Entry : Metadata).Field("KeyId");

    /// <summary>The mapping that contains BackingKeys or PrivateKeyPem.</summary>
    public JsonObject Material => Entry[nameof(Material)] as JsonObject ?? Entry;

    /// <summary>
    /// Reads the keys in all three layouts of local-kms. In the oldest, Keys is a list of AES keys. In the second, it
    /// has groups of lists, such as Symmetric.Aes. With <c>Version: 2</c>, it is one list whose entries have a KeySpec.
    /// </summary>
    public static List<SeedEntry> ReadAll(JsonObject seed)
    {
        var lists = seed["Keys"] is JsonObject groups
            ? groups.Select(group => group.Value).OfType<JsonObject>().SelectMany(namedLists => namedLists)
            : [KeyValuePair.Create("", seed["Keys"])];
        return [.. lists.SelectMany(list => EntriesOf(list.Key, list.Value))];

        static IEnumerable<SeedEntry> EntriesOf(string name, JsonNode? list) =>
            (list as JsonArray ?? []).OfType<JsonObject>().Select(entry => new SeedEntry(name, entry));
    }

    public static string AliasNameOf(JsonObject alias)
    {
        var name = alias.Field("AliasName");
        return name.StartsWith("alias/", StringComparison.Ordinal) ? name : $"alias/{name}";
    }

    // The material must not appear in a log.
    public override string ToString() => Id;
}
