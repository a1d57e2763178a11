using System.Text.Json.Serialization;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Clusters;

/// <summary>A cluster as <c>cluster list</c> shows it.</summary>
/// <param name="Mode">FIPS or NON_FIPS.</param>
/// <param name="Created">When it was created, UTC.</param>
public sealed record ClusterDescription(string Cluster, CloudHsmState State, string Mode, DateTimeOffset Created, HsmDescription[] Hsms)
{
    /// <summary>Whether the store is etcd and no HSM of this machine serves. Then this machine can't learn of the other machines.</summary>
    [JsonIgnore]
    public bool IsCutOff { get; init; }
}
