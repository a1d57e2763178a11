using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Files;
using Strongroom.Kms.Seeds;
using Strongroom.Migration.LocalKms;

namespace Strongroom.Migration.Seeds;

/// <summary>The content of a seed file. docs/reference/seeds.md describes it.</summary>
internal sealed record SeedDocument(SeedKey[]? Keys = null, HsmSeed? Hsm = null, SeedRole[]? Roles = null)
{
    /// <summary>Reads and checks JSON or YAML, in Strongroom's layout or in those of local-kms.</summary>
    /// <exception cref="FormatException">The message says what is wrong.</exception>
    public static SeedDocument Parse(string text)
    {
        var document = Read(text);
        var needsKmsKeys = document is { Hsm: null, Roles: null }; // Check then refuses an empty list of keys.
        if (document.Keys is [_, ..] || needsKmsKeys)
        {
            new SeedFile(document.Keys ?? []).Check();
        }

        document.Hsm?.Check();
        var roles = document.Roles ?? [];
        var hasUnnamedRole = roles.Any(role => role?.Name is null);
        if (hasUnnamedRole || roles.DistinctBy(role => (role.Account, role.Name)).Count() < roles.Length)
        {
            throw new FormatException("each role needs a \"name\" of its own");
        }

        return document;
    }

    private static SeedDocument Read(string text)
    {
        var isJson = text.AsSpan().TrimStart() is ['{' or '/', ..]; // A slash begins a comment.
        try
        {
            var tree = (isJson ? SavedJson.ParseNode(text) : YamlTree.Parse(text)) as JsonObject ?? [];
            RefuseEmptyPolicies(tree);
            RefuseEmptyMaterial(tree);
            RefuseEmptyMaterial(tree["hsm"] as JsonObject);
            if (!LocalSeedKeys.IsLocalKmsFormat(tree))
            {
                return Deserialize(isJson ? text : tree.ToJsonString());
            }

            UnreadMembers.Refuse(tree);
            var sections = new JsonObject { ["hsm"] = tree["hsm"]?.DeepClone(), ["roles"] = tree["roles"]?.DeepClone() };
            var document = Deserialize(sections.ToJsonString());
            return document with { Keys = LocalSeedKeys.Read(tree) };
        }
        catch (JsonException wrong)
        {
            // YAML was converted to one line of JSON, so its line number would mislead.
            throw new FormatException(isJson ? wrong.Message : wrong.Message.Replace("line 1: ", "", StringComparison.Ordinal), wrong);
        }
        catch (Exception wrong) when (isJson && wrong is ArgumentException or InvalidOperationException)
        {
            throw new FormatException("a text is not valid Unicode", wrong);
        }
    }

    // A template with an unset variable gives an empty value. A generated key would hide that mistake.
    private static void RefuseEmptyMaterial(JsonObject? section)
    {
        foreach (var key in (section?["keys"] as JsonArray ?? []).OfType<JsonObject>())
        {
            var namesMaterial = key.ContainsKey("material") || key.ContainsKey("private_key");
            if (namesMaterial && (key["material"] ?? key["private_key"]) is null)
            {
                throw new FormatException($"key '{key["label"] ?? key["id"]}': its material is empty. To generate the key, remove that member");
            }
        }
    }

    // An empty policy would be replaced by the default, which can allow more than was meant.
    private static void RefuseEmptyPolicies(JsonObject tree)
    {
        var lists = new[] { tree["keys"], tree["roles"] }.OfType<JsonArray>();
        foreach (var entry in lists.SelectMany(list => list.OfType<JsonObject>()))
        {
            var emptyMember = entry.FirstOrDefault(member => member is { Key: "policy" or "trust", Value: null }).Key;
            if (emptyMember is not null)
            {
                throw new FormatException($"'{entry["name"] ?? entry["id"]}': its {emptyMember} is empty. To use the default, remove that member");
            }
        }
    }

    private static SeedDocument Deserialize(string json) => SavedJson.Parse(json, SeedDocumentJson.Default.SeedDocument) ?? new();
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    NumberHandling = JsonNumberHandling.AllowReadingFromString
)]
[JsonSerializable(typeof(SeedDocument))]
internal sealed partial class SeedDocumentJson : JsonSerializerContext;
