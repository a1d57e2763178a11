using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Servers.Kms;

/// <summary>Finds withdrawn KMS servers that an older store of the cluster enrols again.</summary>
internal static class ReturnedKmsServers
{
    /// <summary>Remembers the servers that this machine's HSMs list now, to notice withdrawals.</summary>
    public static void RememberEnrolled(Layout layout, HsmStatus[] hsms)
    {
        foreach (var ofCluster in hsms.Where(HasReliableServerList).GroupBy(hsm => hsm.Cluster))
        {
            try
            {
                new SeenKmsServers(layout, ClusterId.Parse(ofCluster.Key)).Update(ListEnrolledServers(ofCluster));
            }
            catch (Exception unwritten) when (unwritten is IOException or UnauthorizedAccessException)
            {
                // A full disk must not stop the health checks. The next check tries again.
            }
        }
    }

    /// <summary>Warns of each KMS server that had lost its enrolment and is enrolled again.</summary>
    /// <param name="hsms">The cluster's HSMs on this machine.</param>
    public static void Warn(Layout layout, DeployedCluster cluster, HsmStatus[] hsms, IProgress<ProgressReport> output)
    {
        var withdrawn = new SeenKmsServers(layout, cluster.Id).ReadWithdrawn();
        foreach (var name in withdrawn.Intersect(ListEnrolledServers(hsms.Where(HasReliableServerList))))
        {
            // The admin must decide, because an earlier rollback, not a withdrawal, may have removed the enrolment.
            output.Warning($"The KMS server {name} had lost its enrolment, but can use all KMS keys again.");
            output.Line("If it was withdrawn, withdraw it again:");
            output.Command(OwnCommand.In(layout, "kms server delete", "--cluster", cluster.Cluster, name));
        }
    }

    // An active cluster always has an admin. A report without users comes from an HSM that is just closing its store.
    private static bool HasReliableServerList(HsmStatus hsm) => hsm.IsServing && hsm.Report.Module.Users > 0;

    // KmsLagSeconds lists the enrolled servers. Merge all HSMs' lists, because one may lack a new enrolment.
    private static string[] ListEnrolledServers(IEnumerable<HsmStatus> hsms) => [.. hsms.SelectMany(hsm => hsm.Report.Module.KmsLagSeconds.Keys).Distinct()];
}
