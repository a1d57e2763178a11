using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Machines.Joining;

/// <summary>The facts that a new machine needs to create its HSM and its identities. Nothing in it is secret.</summary>
/// <param name="RootOfTrust">That of the inviting machine's HSM.</param>
/// <param name="ShareSet">The share-set.json of that HSM; null if it has no shares.</param>
/// <param name="Endpoint">The endpoint of the inviting machine; null if the cluster has no KMS there.</param>
/// <param name="Etcd">The version of the inviting machine's etcd.</param>
internal sealed record JoinOffer(
    string RootOfTrust,
    string? ShareSet,
    Machine[] Machines,
    EndpointRecord? Endpoint,
    string Etcd,
    bool IsFipsMode = false,
    bool RequiresFipsProvider = false
);
