using System.Text.Json.Serialization;
using Strongroom.Aws;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>A cluster in the API's records.</summary>
/// <param name="HsmType">hsm1.medium or hsm2m.medium. This is only a name.</param>
/// <param name="Mode">FIPS or NON_FIPS.</param>
/// <param name="Created">In UTC.</param>
public sealed record ClusterEntry(string Cluster, string Account, string Region, string HsmType, string Mode, DateTimeOffset Created)
{
    public const int DefaultRetentionDays = 90;

    /// <summary>How long clients can still see a deleted cluster.</summary>
    public static readonly TimeSpan ListedAfterDeletion = TimeSpan.FromHours(1);

    /// <summary>The subnets, one for each availability zone.</summary>
    public ZoneSubnet[] Subnets { get; init; } = [];

    public int RetentionDays { get; init; } = DefaultRetentionDays;

    public string? SourceBackup { get; init; }

    public ResourceTag[] Tags { get; init; } = [];

    /// <summary>Null in records of release 0.1.</summary>
    public SharingMark? Sharing { get; init; }

    public ClusterStage Stage { get; init; }

    /// <summary>The code that sets the first admin's password. It is kept until the cluster is active.</summary>
    public string? ActivationCode { get; init; }

    /// <summary>HSMs that are being created or deleted.</summary>
    /// <remarks>A task is listed from before its start until it is done, so an interrupted one is continued.</remarks>
    public HsmTask[] Tasks { get; init; } = [];

    /// <summary>HSMs that no longer start and have been replaced.</summary>
    public string[] Replaced { get; init; } = [];

    /// <summary>Whether strongroom.json lists the cluster. If it no longer does, a command has deleted the cluster.</summary>
    public bool IsDeployed { get; init; }

    /// <summary>Whether the cluster required approvals when its HSM last answered. So a sealed HSM is no way around them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasQuorum { get; init; }

    /// <summary>Whether a command created the cluster, not this API.</summary>
    public bool IsAdopted { get; init; }

    /// <summary>Whether the API of another machine has created the cluster for its account.</summary>
    public bool HasSharedOwner { get; init; }

    /// <summary>Whether DeleteCluster was called. The cluster's files may still exist.</summary>
    public bool IsDeleting { get; init; }

    public DateTimeOffset? Deleted { get; init; }

    public bool BelongsTo(AwsCall call) => Account == call.Caller.AccountId && Region == call.Region;

    public DeployedCluster ToDeployed() => new(Cluster, Mode, Created);

    /// <summary>The cluster as strongroom.json lists it, or as it will be listed when it has an HSM.</summary>
    public DeployedCluster DeployedIn(Layout layout) => Array.Find(DeploymentFile.Read(layout).Clusters, listed => listed.Cluster == Cluster) ?? ToDeployed();
}
