namespace Strongroom.Deployment.Health.Status;

/// <summary>Finds KMS servers that keep the HSMs from destroying old domain keys, and so old metadata keys and deleted KMS keys.</summary>
public static class LaggingKmsServers
{
    private const string Lag = "strongroom_kms_server_lag_seconds{server=\"";

    // A server that runs confirms a new epoch within minutes.
    private const ulong MaxLagSeconds = 3600;

    /// <summary>Returns the KMS server that a counter of an HSM is about, or null. Each enrolled server has one.</summary>
    public static string? ServerOf(string counter) => counter.StartsWith(Lag, StringComparison.Ordinal) ? counter[Lag.Length..^2] : null;

    /// <summary>Returns all KMS servers that are enrolled in the deployment's clusters.</summary>
    public static IEnumerable<(string Cluster, string Name, ulong LagSeconds, bool IsLagging)> Enrolled(DeploymentStatus status) =>
        from hsm in status.Hsms
        from counter in hsm.Counters
        let name = ServerOf(counter.Key)
        where name is not null
        group counter.Value by (hsm.Cluster, Name: name) into server
        select (server.Key.Cluster, server.Key.Name, server.Max(), server.Max() > MaxLagSeconds);
}
