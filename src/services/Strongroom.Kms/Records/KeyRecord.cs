using System.Text.Json.Serialization;

namespace Strongroom.Kms.Records;

/// <summary>A KMS key as it is stored. The secret key itself is in <see cref="Materials"/>, sealed. Specs, usages and origins have AWS's names.</summary>
/// <remarks>An HSM reads some of the fields to verify a backup: see its KmsKeyRecord.</remarks>
internal sealed record KeyRecord
{
    public const string FromKms = "AWS_KMS";
    public const string Imported = "EXTERNAL";
    public const string InCluster = "AWS_CLOUDHSM";
    public const string BehindProxy = "EXTERNAL_KEY_STORE";

    public int Format { get; init; } = RecordJson.Format;

    public required string Account { get; init; }

    public required string Region { get; init; }

    public required string Id { get; init; }

    public required DateTimeOffset Created { get; init; }

    public required string Spec { get; init; }

    public required string Usage { get; init; }

    public string Origin { get; init; } = FromKms;

    /// <summary>The id of the custom key store that has the key; null if the KMS's own HSMs have it.</summary>
    public string? Store { get; init; }

    /// <summary>The id of the external key that this KMS key uses, behind an external key store proxy.</summary>
    public string? ExternalKey { get; init; }

    /// <summary>The service to which the key belongs, as in the alias alias/aws/SERVICE. Null for a customer's own key.</summary>
    public string? Service { get; init; }

    public string Description { get; init; } = "";

    /// <summary>The key policy as JSON, exactly as the client sent it.</summary>
    public required string Policy { get; init; }

    /// <summary>The unique ids of the users and roles that the policy names, by ARN, at the time when the policy was set. Older records have none.</summary>
    public Dictionary<string, string>? PrincipalIds
    {
        get;
        init => field = value is { Count: 0 } ? null : value;
    }

    public bool IsDisabled { get; init; }

    /// <summary>Whether material of the key comes from a seed file, and so is not secret. Nothing removes this mark.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSeeded { get; init; }

    /// <summary>The time when the key will be deleted; null if no time is set.</summary>
    public DateTimeOffset? Deletion { get; init; }

    /// <summary>
    /// The waiting period in days, from the request for deletion to the deletion. While a multi-Region key has replicas, the period of its primary does
    /// not begin. Null if the key will not be deleted. 0 if nobody requested a deletion, but the key is still being created in a customer's cluster.
    /// </summary>
    public int? DeletionWait { get; init; }

    /// <summary>Counts requested and cancelled deletions in all regions. The HSMs order these messages by it.</summary>
    public int Decisions { get; init; }

    public Tag[] Tags { get; init; } = [];

    /// <summary>The key's materials, oldest first. Empty if the key's material was never imported.</summary>
    public Material[] Materials { get; init; } = [];

    /// <summary>The number of days between automatic rotations; null if the key does not rotate automatically.</summary>
    public int? RotationDays { get; init; }

    public DateTimeOffset? NextRotation { get; init; }

    /// <summary>The region of the primary, for a multi-Region key.</summary>
    public string? PrimaryRegion { get; init; }

    /// <summary>The account of the primary, if the key came from another deployment.</summary>
    public string? PrimaryAccount { get; init; }

    /// <summary>Only in a parcel for another deployment: the account that can receive it, if one is named.</summary>
    public string? Recipient { get; init; }

    /// <summary>The regions of the replicas, for a multi-Region key.</summary>
    public string[] ReplicaRegions { get; init; } = [];

    [JsonIgnore]
    public KeyName Name => new(Region, Id);

    /// <summary>Only for a key that has a <see cref="Store"/>.</summary>
    [JsonIgnore]
    public KeyName StorePlace => new(Region, Store!);

    [JsonIgnore]
    public string Arn => ArnIn(Region);

    /// <summary>Whether the key is still being created in a customer's cluster.</summary>
    [JsonIgnore]
    public bool IsBeingCreated => DeletionWait == 0;

    [JsonIgnore]
    public bool IsMultiRegion => PrimaryRegion is not null;

    [JsonIgnore]
    public bool IsPrimary => PrimaryRegion == Region;

    /// <summary>The material that encrypts and signs; null if none was imported yet.</summary>
    [JsonIgnore]
    public Material? Current => Array.FindLast(Materials, material => !material.IsPending);

    /// <summary>Returns a material's id for answers. Null for keys in custom key stores, because their ids are not shown.</summary>
    public string? ShownId(Material? material) => Store is null ? material?.Id : null;

    /// <summary>Returns the key without one of its materials. The id of the material remains, so only the same material can be imported again.</summary>
    public KeyRecord WithoutMaterial(string? material)
    {
        var isReplica = IsMultiRegion && !IsPrimary;
        // Pending material has never encrypted, so its id is dropped too. But a replica keeps its primary's list.
        bool IsRemovedEntirely(Material other) => other.Id == material && other.IsPending && !isReplica;
        var remaining = Materials.Where(other => !IsRemovedEntirely(other));
        Material ClearIfNamed(Material other) => other.Id == material ? other with { Token = [], ValidTo = null } : other;
        return this with { Materials = [.. remaining.Select(ClearIfNamed)] };
    }

    /// <summary>Returns the key's ARN in a region. A primary in another deployment has its own account.</summary>
    public string ArnIn(string region)
    {
        var isForeignPrimary = region == PrimaryRegion && PrimaryAccount is not null;
        return ArnOf(region, isForeignPrimary ? PrimaryAccount! : Account, Id);
    }

    public static string ArnOf(string region, string account, string id) => $"arn:{Partitions.Of(region)}:kms:{region}:{account}:key/{id}";
}
