namespace Strongroom.Deployment.Health.Status;

/// <summary>Finds KMS servers that keep the HSMs from destroying old domain keys, and so old metadata keys and deleted KMS keys.</summary>
public static class LaggingKmsServers
{
    // A server that runs confirms a new epoch within minutes.
    private const ulong MaxLagSeconds = 3600;

    public static IEnumerable<(string Cluster, string Name, ulong LagSeconds, bool IsLagging)> ListEnrolled(DeploymentStatus status) =>
        from hsm in status.Hsms
        from lag in hsm.Report.Module.KmsLagSeconds
        group lag.Value by (hsm.Cluster, Name: lag.Key) into server
        select (server.Key.Cluster, server.Key.Name, server.Max(), server.Max() > MaxLagSeconds);
}
