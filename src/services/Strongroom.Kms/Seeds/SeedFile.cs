using System.Security.Cryptography;
using System.Text.Json.Serialization;
using Strongroom.Aws.Policies;

namespace Strongroom.Kms.Seeds;

/// <summary>Test keys with known ids and material. They are not secret: every reader of the file has them.</summary>
/// <param name="Keys">The keys. Each key is created if it does not exist.</param>
public sealed record SeedFile(SeedKey[] Keys)
{
    private const int MaxKeys = 1000;

    /// <exception cref="FormatException">A key is not valid. The message says what is wrong.</exception>
    public void Check()
    {
        if (Keys is not { Length: > 0 and <= MaxKeys } || Keys.Any(key => key is null))
        {
            throw new FormatException($"\"keys\" must have 1 to {MaxKeys} keys.");
        }

        HashSet<string> ids = [];
        foreach (var key in Keys)
        {
            try
            {
                if (key.FindFault() is { } fault)
                {
                    throw new FormatException(fault);
                }

                if (!ids.Add(key.StoredId()))
                {
                    throw new FormatException("two keys have this id");
                }

                _ = key.Principals(); // Throws if the policy is not valid.
                foreach (var material in key.ReadMaterials()) // Throws if a material is not valid.
                {
                    CryptographicOperations.ZeroMemory(material);
                }
            }
            catch (Exception wrong) when (wrong is FormatException or PolicyException)
            {
                throw new FormatException($"key '{key.Id}': {wrong.Message}.", wrong);
            }
        }

        var aliases =
            from key in Keys
            from region in (key.ReplicaRegions ?? []).Append(key.Region).Distinct()
            from name in (key.Aliases ?? []).Distinct()
            select (key.Account, region, Name: name);
        var repeated = aliases.CountBy(alias => alias).Where(counted => counted.Value > 1);
        if (repeated.Select(counted => counted.Key.Name).FirstOrDefault() is { } duplicate)
        {
            throw new FormatException($"Two keys have the alias {duplicate}.");
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(SeedFile))]
internal sealed partial class SeedJson : JsonSerializerContext;
