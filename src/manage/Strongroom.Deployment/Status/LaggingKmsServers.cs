using Strongroom.Deployment.Reporting;

namespace Strongroom.Deployment.Status;

/// <summary>Finds KMS servers that keep the HSMs from destroying old epoch keys, and so old metadata keys and deleted KMS keys.</summary>
public static class LaggingKmsServers
{
    private const string Lag = "strongroom_kms_server_lag_seconds{server=\"";

    // A server that runs confirms a new epoch within minutes.
    private const ulong MaxLagSeconds = 3600;

    public static IEnumerable<DoctorFinding> Find(DeploymentStatus status) =>
        from hsm in status.Hsms
        from counter in hsm.Counters
        where counter.Key.StartsWith(Lag, StringComparison.Ordinal) && counter.Value > MaxLagSeconds
        group counter.Value by (hsm.Cluster, Name: counter.Key[Lag.Length..^2]) into server
        select new DoctorFinding(
            $"the KMS server {server.Key.Name} has not confirmed a new epoch for {server.Max() / 3600} h, so the HSMs can't destroy deleted KMS keys and old metadata keys",
            "Check `strongroom status` on its machine. If the server is lost, withdraw it:\n    "
                + OwnCommand.Of("kms withdraw", "--dir", status.Directory, "--cluster", server.Key.Cluster, "--name", server.Key.Name)
        );
}
