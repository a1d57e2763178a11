using System.Text.Json.Serialization;

namespace Strongroom.Deployment;

/// <summary>A cluster as an entry of strongroom.json. Its state is not stored here, because the HSMs know it.</summary>
/// <param name="Mode">FIPS or NON_FIPS. It can't be changed after the creation.</param>
/// <param name="Created">When it was created, UTC.</param>
public sealed record DeployedCluster(string Cluster, string Mode, DateTimeOffset Created)
{
    /// <summary>The mode of a cluster on other machines, until an HSM of this machine has joined it.</summary>
    public const string UnknownMode = "?";

    /// <summary>The members of the etcd that <c>up</c> runs for the cluster. Null if its records are stored elsewhere.</summary>
    public EtcdMember[]? Etcd { get; init; }

    /// <summary>Null unless each machine of the cluster runs a member of its etcd.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ManagedMember? Member { get; init; }

    [JsonIgnore]
    public ClusterId Id => ClusterId.Parse(Cluster);
}
