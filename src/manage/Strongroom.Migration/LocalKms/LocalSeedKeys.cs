using Strongroom.Kms.Seeds;
using Strongroom.Migration.KmsKeys;

namespace Strongroom.Migration.LocalKms;

/// <summary>Converts a seed file of local-kms into the keys of Strongroom's seed file.</summary>
internal static class LocalSeedKeys
{
    public static bool AreIn(JsonObject seed) => seed.ContainsKey("Keys") && !seed.ContainsKey("keys");

    /// <exception cref="FormatException">A key can't be read, or an alias has no key.</exception>
    public static SeedKey[] Read(JsonObject seed)
    {
        var aliases = (seed["Aliases"] as JsonArray ?? []).OfType<JsonObject>().ToLookup(alias => alias.TargetKeyId(), SeedEntry.AliasNameOf);
        SeedKey[] keys = [.. SeedEntry.AllOf(seed).Select(entry => Read(entry) with { Aliases = [.. aliases[entry.Id]] })];
        return aliases.ExceptBy(keys.Select(key => key.Id), names => names.Key).FirstOrDefault() is { } stray
            ? throw new FormatException($"{stray.First()} has the TargetKeyId '{stray.Key}', but the file has no such key")
            : keys;
    }

    private static SeedKey Read(SeedEntry entry)
    {
        try
        {
            var key = entry.Id is "" ? throw new FormatException("it has no KeyId") : LocalKey.Read(entry);
            var spec = key?.Spec ?? Stated("KeySpec") ?? ImportedMaterial.Symmetric;
            var origin = Stated("Origin") ?? "AWS_KMS";
            var isSymmetric = spec == ImportedMaterial.Symmetric;
            return new(
                entry.Id,
                key is { IsSecretKey: true } ? Convert.ToHexString(key.Material) : null,
                key is { IsSecretKey: false } ? PemEncoding.WriteString("PRIVATE KEY", key.Material) : null,
                spec,
                key?.Usage ?? Stated("KeyUsage"),
                Stated("Description"),
                Origin: origin,
                OlderMaterials: isSymmetric && entry.Material["BackingKeys"] is JsonArray all ? [.. all.SkipLast(1).Select(older => $"{older}")] : null,
                RotationDays: isSymmetric && origin != ImportedMaterial.Imported && entry.Entry["NextKeyRotation"] is not null ? 365 : null
            );
        }
        catch (FormatException wrong)
        {
            throw new FormatException($"key '{entry.Id}': {wrong.Message}", wrong);
        }

        string? Stated(string name) => entry.Metadata[name]?.ToString();
    }
}
