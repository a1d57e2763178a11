using Strongroom.Kms.Seeds;
using Strongroom.Migration.KmsKeys;

namespace Strongroom.Migration.LocalKms;

/// <summary>Converts a seed file of local-kms into the keys of Strongroom's seed file.</summary>
internal static class LocalSeedKeys
{
    public static bool IsLocalKmsFormat(JsonObject seed) => seed.ContainsKey("Keys") && !seed.ContainsKey("keys");

    /// <exception cref="FormatException">A key can't be read, or an alias has no key.</exception>
    public static SeedKey[] Read(JsonObject seed)
    {
        var aliases = (seed["Aliases"] as JsonArray ?? []).OfType<JsonObject>().ToLookup(alias => alias.TargetKeyId(), SeedEntry.AliasNameOf);
        SeedKey[] keys = [.. SeedEntry.ReadAll(seed).Select(entry => Read(entry) with { Aliases = [.. aliases[entry.Id]] })];
        var keyIds = keys.Select(key => key.Id).ToHashSet();
        if (aliases.FirstOrDefault(group => !keyIds.Contains(group.Key)) is { } aliasesWithoutKey)
        {
            throw new FormatException($"{aliasesWithoutKey.First()} has the TargetKeyId '{aliasesWithoutKey.Key}', but the file has no such key");
        }

        return keys;
    }

    private static SeedKey Read(SeedEntry entry)
    {
        try
        {
            if (entry.Id is "")
            {
                throw new FormatException("it has no KeyId");
            }

            var key = LocalKey.Read(entry);
            var spec = key?.Spec ?? MetadataText("KeySpec") ?? ImportedMaterial.Symmetric;
            var origin = MetadataText("Origin") ?? "AWS_KMS";
            var isSymmetric = spec == ImportedMaterial.Symmetric;
            var canRotate = isSymmetric && origin != ImportedMaterial.ExternalOrigin;
            var backingKeys = isSymmetric ? entry.Material["BackingKeys"] as JsonArray : null;
            return new(
                entry.Id,
                key is { IsSecretKey: true } ? Convert.ToHexString(key.Material) : null,
                key is { IsSecretKey: false } ? PemEncoding.WriteString("PRIVATE KEY", key.Material) : null,
                spec,
                key?.Usage ?? MetadataText("KeyUsage"),
                MetadataText("Description"),
                Origin: origin,
                OlderMaterials: backingKeys is null ? null : [.. backingKeys.SkipLast(1).Select(older => $"{older}")],
                RotationDays: canRotate && entry.Entry["NextKeyRotation"] is not null ? 365 : null
            );
        }
        catch (FormatException wrong)
        {
            throw new FormatException($"key '{entry.Id}': {wrong.Message}", wrong);
        }

        string? MetadataText(string name) => entry.Metadata[name]?.ToString();
    }
}
