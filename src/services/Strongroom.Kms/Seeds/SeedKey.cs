using System.Text.RegularExpressions;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Signatures;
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
    int? RotationDays = null
)
{
    private const int MaxOlderMaterials = 25;
    private const int MaxDescription = 8192;

    private bool HasMaterial => (Material ?? PrivateKey) is not null;

    // By default, ToString of a record returns all its members. The material must not appear in a log.
    public override string ToString() => Id;

    /// <summary>Returns the key's record, without material.</summary>
    internal KeyRecord ToRecord(SeedPlan plan, DateTimeOffset now) =>
        new()
        {
            Account = Account ?? plan.Account,
            Region = Region ?? plan.Region,
            Id = KmsKeyReference.IdOfName(Id),
            Created = now,
            Spec = Spec,
            Usage = Usage ?? KmsKeySpec.Find(Spec)!.Usages.First(),
            Origin = OriginOrDefault(),
            Description = Description ?? "",
            Policy = Aws.Policies.DefaultKeyPolicy.Of(Account ?? plan.Account, Region ?? plan.Region),
            PrimaryRegion = KmsKeyReference.IsId(Id, isMultiRegion: true) ? Region ?? plan.Region : null,
            RotationDays = RotationDays,
            NextRotation = RotationDays is { } days ? now.AddDays(days) : null,
        };

    /// <summary>Returns the given materials, oldest first. The caller must wipe them.</summary>
    internal IEnumerable<byte[]> Read() =>
        HasMaterial ? (OlderMaterials ?? []).Append(Material).Select(material => SeedMaterial.Read(KmsKeySpec.Find(Spec)!, material, PrivateKey)) : [];

    internal string? FindFault() =>
        !KmsKeyReference.IsName(Id) ? $"\"id\" {KmsKeyReference.NameRule}"
        : Account is not null && !IdentityChanges.IsAccount(Account) ? "\"account\" must have 12 digits, in quotation marks"
        : Region is not null && !RegionName.IsValid(Region) ? $"\"region\" must be a name like those of AWS, e.g. eu-west-1, not '{Region}'"
        : KmsKeySpec.Find(Spec ?? "") is not { } spec
            ? $"there is no key with the spec {Spec}. Known specs: {string.Join(", ", KmsKeySpec.All.Select(one => one.Name))}"
        : Usage is not null && !spec.Usages.Contains(Usage) ? $"the usage of a key of spec {Spec} must be {string.Join(" or ", spec.Usages)}"
        : Origin is not (null or KeyRecord.FromKms or KeyRecord.Imported) ? "the origin must be AWS_KMS or EXTERNAL"
        : Description?.Length > MaxDescription ? $"the description has more than {MaxDescription} characters"
        : OlderMaterials is [_, ..] && (Spec != KmsKeySpec.Symmetric || Material is null || OlderMaterials.Length > MaxOlderMaterials)
            ? $"only a symmetric key with \"material\" can have older materials, and at most {MaxOlderMaterials}"
        : RotationDays is not null && (RotationDays is < 90 or > 2560 || Spec != KmsKeySpec.Symmetric || OriginOrDefault() != KeyRecord.FromKms)
            ? "only a symmetric key with the origin AWS_KMS can rotate, every 90 to 2560 days"
        : Aliases?.Select(alias => alias ?? "").FirstOrDefault(alias => !AliasName().IsMatch(alias)) is { } wrong
            ? $"'{wrong}' must begin with alias/, but not with alias/aws/, and have at most 256 characters without spaces"
        : null;

    private string OriginOrDefault() => Origin ?? (HasMaterial ? KeyRecord.Imported : KeyRecord.FromKms);

    [GeneratedRegex(@"\Aalias/(?!aws/)[^\s\p{C}]{1,250}\z")]
    private static partial Regex AliasName();
}
