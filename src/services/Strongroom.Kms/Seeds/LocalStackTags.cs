using System.Security.Cryptography;
using Strongroom.Crypto;
using Strongroom.Files;
using Strongroom.Kms.Access;

namespace Strongroom.Kms.Seeds;

/// <summary>The tags with which LocalStack's users choose the id and the material of a new key. Only the development mode reads them.</summary>
internal static class LocalStackTags
{
    public const string Id = "_custom_id_";
    public const string Material = "_custom_key_material_";

    public static string? IdOf(KeyRecord key)
    {
        if (ValueOf(key, Id)?.Trim() is not { } name)
        {
            return null;
        }

        if (!KmsKeyReference.IsSeededKeyName(name))
        {
            throw KmsErrors.InvalidTag($"The tag {Id} {KmsKeyReference.NameRule}.");
        }

        var isMultiRegionId = KmsKeyReference.IsId(name, isMultiRegion: true);
        if (isMultiRegionId != key.IsMultiRegion)
        {
            throw KmsErrors.InvalidTag($"The tag {Id} must be mrk- and 32 hexadecimal digits for a multi-Region key, and only for such a key.");
        }

        return KmsKeyReference.IdOfName(name);
    }

    public static byte[]? MaterialOf(KeyRecord key)
    {
        if (ValueOf(key, Material) is not { } text)
        {
            return null;
        }

        if (key.Store is not null)
        {
            throw KmsErrors.InvalidTag($"A key in a custom key store can't have the tag {Material}.");
        }

        var spec = KmsKeySpec.Find(key.Spec)!;
        try
        {
            var given = TypedBase64.Decode(text);
            return spec.SecretLength switch
            {
                null => SeedMaterial.Read(spec, material: null, PemEncoding.WriteString("PRIVATE KEY", given)),
                { } length when given.Length == length => given,

                // LocalStack also takes shorter keys. HMAC pads its key with zeros (RFC 2104), so the MACs are the same.
                { } length when given.Length > 0 && given.Length < length => [.. given, .. new byte[length - given.Length]],
                _ => throw new FormatException(),
            };
        }
        catch (FormatException)
        {
            var expected = spec.SecretLength is { } length ? $"1 to {length} bytes" : $"a private key of spec {spec.Name} in DER";
            throw KmsErrors.InvalidTag($"The tag {Material} must be {expected}, encoded as Base64.");
        }
    }

    private static string? ValueOf(KeyRecord key, string name) => Array.Find(key.Tags, tag => tag.Key == name)?.Value;
}
