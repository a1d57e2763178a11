using System.Text.Json;
using System.Text.RegularExpressions;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Aws.SigV4;
using Strongroom.Crypto;
using Strongroom.Kms.Access;

namespace Strongroom.Kms.Seeds;

/// <summary>A key of a seed file. docs/reference/seeds.md describes the members.</summary>
public sealed partial record SeedKey(
    string Id,
    string? Material = null,
    string? PrivateKey = null,
    string Spec = KmsKeySpec.Symmetric,
    string? Usage = null,
    string? Description = null,
    string[]? Aliases = null,
    string? Account = null,
    string? Region = null,
    string? Origin = null,
    string[]? OlderMaterials = null,
    int? RotationDays = null,
    JsonNode? Policy = null,
    Dictionary<string, string?>? Tags = null,
    string[]? ReplicaRegions = null
)
{
    private const int MaxOlderMaterials = 25;
    private const int MaxDescription = 8192;

    // A key is written in one commit, with its replicas and aliases.
    private const int MaxRecords = 120;

    private bool HasMaterial => (Material ?? PrivateKey) is not null;

    // By default, ToString of a record returns all its members. The material must not appear in a log.
    public override string ToString() => Id;

    /// <summary>Returns the id that answers, policies and logs use.</summary>
    public string StoredId() => KmsKeyReference.IdOfName(Id);

    /// <summary>Returns the input of the operation SeedKey. "Entry" is logged, so it has no secrets.</summary>
    public JsonObject ToRequest(bool checkOnly)
    {
        var entry = this with { Material = null, PrivateKey = null, OlderMaterials = null, Policy = null, Tags = null };
        var request = new JsonObject
        {
            ["Entry"] = JsonSerializer.Serialize(entry, SeedJson.Default.SeedKey),
            [nameof(Material)] = Material,
            [nameof(PrivateKey)] = PrivateKey,
            [nameof(OlderMaterials)] = Members.TextArray(OlderMaterials ?? []),
            [nameof(Policy)] = Policy?.ToString(),
            ["BypassPolicyLockoutSafetyCheck"] = Policy is not null,
            [nameof(Tags)] = Members.Array((Tags ?? []).Select(tag => new JsonObject { ["TagKey"] = tag.Key, ["TagValue"] = tag.Value ?? "" })),
            ["CheckOnly"] = checkOnly,
        };
        return Members.Compact(request);
    }

    /// <summary>Reads and checks the result of <see cref="ToRequest"/>.</summary>
    internal static SeedKey FromRequest(JsonObject input)
    {
        try
        {
            var entry = JsonSerializer.Deserialize(input.Text("Entry"), SeedJson.Default.SeedKey) ?? throw new FormatException("It is empty.");
            var key = entry with
            {
                Material = input.OptionalText("Material"),
                PrivateKey = input.OptionalText("PrivateKey"),
                OlderMaterials = input.Texts("OlderMaterials"),
                Policy = null,
            };
            new SeedFile([key]).Check();
            return key;
        }
        catch (Exception wrong) when (wrong is JsonException or FormatException or ArgumentException)
        {
            throw KmsErrors.Invalid($"Entry is not a key of a seed file: {wrong.Message}");
        }
    }

    /// <exception cref="PolicyException">The policy is not valid.</exception>
    public IEnumerable<string> Principals() =>
        Policy is null ? [] : ResourcePolicy.Parse(Policy.ToString(), ResourcePolicy.MaxKeyPolicyLength).RequireValidAsNew("kms").Principals;

    /// <summary>Returns the key's record, without material.</summary>
    internal KeyRecord ToRecord(string account, string region, DateTimeOffset now) =>
        new()
        {
            Account = account,
            Region = region,
            Id = StoredId(),
            IsSeeded = HasMaterial,
            ReplicaRegions = [.. (ReplicaRegions ?? []).Except([region])],
            Created = now,
            Spec = Spec,
            Usage = Usage ?? KmsKeySpec.Find(Spec)!.Usages.First(),
            Origin = OriginOrDefault(),
            Description = Description ?? "",
            Policy = DefaultKeyPolicy.Create(account, region),
            PrimaryRegion = KmsKeyReference.IsId(Id, isMultiRegion: true) ? region : null,
            RotationDays = RotationDays,
            NextRotation = RotationDays is { } days ? now.AddDays(days) : null,
        };

    /// <summary>Returns the key's materials, oldest first. The caller must wipe them.</summary>
    internal IEnumerable<byte[]> ReadMaterials()
    {
        var texts = HasMaterial ? (OlderMaterials ?? []).Append(Material) : [];
        return texts.Select(text => SeedMaterial.Read(KmsKeySpec.Find(Spec)!, text, PrivateKey));
    }

    internal string? FindFault()
    {
        if (!KmsKeyReference.IsSeededKeyName(Id))
        {
            return $"\"id\" {KmsKeyReference.NameRule}";
        }

        if (Account is not null && !IdentityChanges.IsAccount(Account))
        {
            return "\"account\" must have 12 digits, in quotation marks";
        }

        if (Region is not null && !RegionName.IsValid(Region))
        {
            return $"\"region\" must be a name like those of AWS, e.g. eu-west-1, not '{Region}'";
        }

        if (ReplicaRegions is [_, ..] && !KmsKeyReference.IsId(Id, isMultiRegion: true))
        {
            return "only a key whose id is mrk- and 32 hexadecimal digits can have replicas";
        }

        if (ReplicaRegions?.Any(region => !RegionName.IsValid(region ?? "")) == true)
        {
            return "\"replica_regions\" must be names like eu-west-1";
        }

        var regionCount = 1L + (ReplicaRegions?.Length ?? 0);
        var recordsPerRegion = 1 + (Aliases?.Length ?? 0);
        if (regionCount * recordsPerRegion > MaxRecords)
        {
            return $"it has more than {MaxRecords} replicas and aliases in all regions together";
        }

        if (KmsKeySpec.Find(Spec ?? "") is not { } spec)
        {
            return $"there is no key with the spec {Spec}. Known specs: {string.Join(", ", KmsKeySpec.All.Select(kind => kind.Name))}";
        }

        if (Usage is not null && !spec.Usages.Contains(Usage))
        {
            return $"the usage of a key of spec {Spec} must be {string.Join(" or ", spec.Usages)}";
        }

        if (Origin is not (null or KeyRecord.FromKms or KeyRecord.Imported))
        {
            return "the origin must be AWS_KMS or EXTERNAL";
        }

        if (Description?.Length > MaxDescription)
        {
            return $"the description has more than {MaxDescription} characters";
        }

        if (OlderMaterials is [_, ..] && (Spec != KmsKeySpec.Symmetric || Material is null || OlderMaterials.Length > MaxOlderMaterials))
        {
            return $"only a symmetric key with \"material\" can have older materials, and at most {MaxOlderMaterials}";
        }

        var canRotate = Spec == KmsKeySpec.Symmetric && OriginOrDefault() == KeyRecord.FromKms;
        if (RotationDays is not null && (!canRotate || RotationDays is < 90 or > 2560))
        {
            return "only a symmetric key with the origin AWS_KMS can rotate, every 90 to 2560 days";
        }

        if (Aliases?.Select(alias => alias ?? "").FirstOrDefault(alias => !AliasName().IsMatch(alias)) is { } wrong)
        {
            return $"'{wrong}' must begin with alias/, but not with alias/aws/, and have at most 256 characters without spaces";
        }

        return null;
    }

    private string OriginOrDefault() => Origin ?? (HasMaterial ? KeyRecord.Imported : KeyRecord.FromKms);

    [GeneratedRegex(@"\Aalias/(?!aws/)[^\s\p{C}]{1,250}\z")]
    private static partial Regex AliasName();
}
