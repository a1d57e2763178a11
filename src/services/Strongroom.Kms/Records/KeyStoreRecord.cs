using System.Text.Json.Serialization;

namespace Strongroom.Kms.Records;

/// <summary>A custom key store: a customer's own cluster, or keys behind an external proxy. Types, states and errors have AWS's names.</summary>
/// <param name="Id">The store's id: cks-…</param>
internal sealed record KeyStoreRecord(string Account, string Region, string Id, string Name, DateTimeOffset Created)
{
    public const string Disconnected = "DISCONNECTED";
    public const string Connecting = "CONNECTING";
    public const string Connected = "CONNECTED";
    public const string Failed = "FAILED";

    public int Format { get; init; } = RecordJson.Format;

    public string State { get; init; } = Disconnected;

    /// <summary>The reason why the store could not be connected; null if the connection has not failed.</summary>
    public string? Error { get; init; }

    /// <summary>The customer's cluster; null if the keys are behind a proxy.</summary>
    public ClusterStoreSettings? Cluster { get; init; }

    /// <summary>The proxy; null if the keys are in a cluster.</summary>
    public ProxySettings? Proxy { get; init; }

    [JsonIgnore]
    public KeyName Place => new(Region, Id);

    [JsonIgnore]
    public string Path => PathOf(Place);

    [JsonIgnore]
    public string Type => Cluster is null ? KeyRecord.BehindProxy : KeyRecord.InCluster;

    public static string PathOf(KeyName name) => $"stores/{name.Region}/{name.Id}";

    // By default, ToString of a record returns all its members. Passwords must not appear in a log.
    public override string ToString() => Id;
}

/// <summary>The cluster that has the keys of a store.</summary>
/// <param name="Id">The cluster's id: cluster-…</param>
/// <param name="Lineage">An id that a cluster has in common with all clusters restored from its backups.</param>
/// <param name="TrustAnchor">The customer's CA as PEM.</param>
/// <param name="Password">The password of kmsuser.</param>
/// <param name="NextPassword">A new password that was generated for kmsuser. It is not known whether kmsuser has it already. Null if there is none.</param>
internal sealed record ClusterStoreSettings(string Id, string Lineage, string TrustAnchor, string Password, string? NextPassword = null)
{
    /// <summary>
    /// True if the cluster has refused the password of a connected store; otherwise null. No server sends it again until somebody connects
    /// the store again, because the fifth wrong password locks kmsuser.
    /// </summary>
    public bool? IsRefused { get; init; }

    public override string ToString() => Id;
}

/// <summary>How to reach an external key store proxy.</summary>
/// <param name="Endpoint">The endpoint: https://HOST</param>
/// <param name="Path">The path: …/kms/xks/v1</param>
/// <param name="Secret">The secret of the access key that signs requests.</param>
/// <param name="Connectivity">PUBLIC_ENDPOINT or VPC_ENDPOINT_SERVICE. The proxy is reached by its host name in both cases.</param>
internal sealed record ProxySettings(
    string Endpoint,
    string Path,
    string AccessKeyId,
    string Secret,
    string Connectivity,
    string? VpcService = null,
    string? VpcOwner = null
)
{
    /// <summary>False if the secret was set by a release that wrote it to the trail.</summary>
    public bool IsUnlogged { get; init; }

    public override string ToString() => Endpoint + Path;
}
