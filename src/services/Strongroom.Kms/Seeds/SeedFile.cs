using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Signatures;
using Strongroom.Files;
using Strongroom.KeyFiles;
using Strongroom.Pkcs11;

namespace Strongroom.Kms.Seeds;

/// <summary>
/// The keys of a test environment, with known ids and material. Do not use it for keys that must be secret: everybody who can read the file has them.
/// </summary>
/// <param name="Keys">The keys. Each key is created if it does not exist.</param>
public sealed record SeedFile(SeedKey[] Keys)
{
    private const int MaxKeys = 1000;

    /// <summary>Reads and checks a seed file.</summary>
    /// <exception cref="FormatException">The text is not a valid seed file. The message says what is wrong.</exception>
    public static SeedFile Parse(string json)
    {
        SeedFile file;
        try
        {
            file = SavedJson.Parse(json, SeedJson.Default.SeedFile) ?? throw new FormatException("It is empty.");
        }
        catch (JsonException malformed)
        {
            throw new FormatException($"It is not a seed file: {malformed.Message}", malformed);
        }

        if (file.Keys is not { Length: > 0 and <= MaxKeys })
        {
            throw new FormatException($"\"keys\" must have 1 to {MaxKeys} keys.");
        }

        foreach (var key in file.Keys)
        {
            key.Check();
        }

        return file.Keys.DistinctBy(key => key.Id).Count() == file.Keys.Length ? file : throw new FormatException("Two keys have the same id.");
    }
}

/// <summary>A key of a seed file.</summary>
/// <param name="Id">The key's id, which is a UUID.</param>
/// <param name="Material">The material of a symmetric or HMAC key, as hexadecimal digits.</param>
/// <param name="PrivateKey">The private key of an asymmetric key, as PEM.</param>
/// <param name="Aliases">The key's aliases, each in the form alias/…</param>
public sealed record SeedKey(
    string Id,
    string? Material = null,
    string? PrivateKey = null,
    string Spec = "SYMMETRIC_DEFAULT",
    string Usage = "ENCRYPT_DECRYPT",
    string Description = "",
    string[]? Aliases = null
)
{
    /// <summary>The number of the account that gets the key. Null means the deployment's first account.</summary>
    public string? Account { get; init; }

    /// <summary>The region that gets the key. Null means the endpoint's region.</summary>
    public string? Region { get; init; }

    // By default, ToString of a record returns all its members. The material must not appear in a log.
    public override string ToString() => Id;

    internal void Check()
    {
        if (!Guid.TryParseExact(Id, "D", out var number) || Id != number.ToString("D"))
        {
            throw new FormatException($"\"id\" must be a UUID in lower case, not '{Id}'.");
        }

        if (Account is not null && !IdentityChanges.IsAccount(Account))
        {
            throw new FormatException($"{Id}: \"account\" must have 12 digits, in quotation marks.");
        }

        if (Region is not null && !RegionName.IsValid(Region))
        {
            throw new FormatException($"{Id}: \"region\" must be a name like those of AWS, e.g. eu-west-1, not '{Region}'.");
        }

        if (KeyKinds.AlgorithmsOf(Spec, Usage).Length == 0)
        {
            throw new FormatException($"{Id}: there is no key with the spec {Spec} and the usage {Usage}.");
        }

        if (KeyKinds.IsAsymmetric(Spec) ? PrivateKey is null || Material is not null : Material is null || PrivateKey is not null)
        {
            throw new FormatException($"{Id}: a key of spec {Spec} needs \"{(KeyKinds.IsAsymmetric(Spec) ? "private_key" : "material")}\" and nothing else.");
        }

        if (Aliases?.FirstOrDefault(alias => !alias.StartsWith("alias/", StringComparison.Ordinal) || alias.Length < 7) is { } wrong)
        {
            throw new FormatException($"{Id}: '{wrong}' must begin with alias/.");
        }

        CryptographicOperations.ZeroMemory(Read());
    }

    /// <summary>Returns the key in the format for its import: raw bytes, or PKCS#8 for a private key.</summary>
    /// <exception cref="FormatException">The key can't be read.</exception>
    internal byte[] Read()
    {
        if (Material is not null)
        {
            return Material.All(char.IsAsciiHexDigit) && Material.Length % 2 == 0
                ? Convert.FromHexString(Material)
                : throw new FormatException($"{Id}: \"material\" must be hexadecimal digits.");
        }

        try
        {
            var type =
                Spec.StartsWith("RSA_", StringComparison.Ordinal) ? Ckk.Rsa
                : Spec == "ECC_NIST_EDWARDS25519" ? Ckk.EcEdwards
                : Ckk.Ec;
            return FileKey.FromText(PrivateKey!, type).PrivateKey;
        }
        catch (Exception wrong) when (wrong is ArgumentException or CryptographicException)
        {
            throw new FormatException($"{Id}: \"private_key\" is not a private key in PEM of the spec {Spec}: {wrong.Message.TrimEnd('.')}.", wrong);
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(SeedFile))]
internal sealed partial class SeedJson : JsonSerializerContext;
