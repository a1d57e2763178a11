using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Hsms.Removing;

/// <summary>Each machine forwards only its own logs, and only that machine knows how far its receivers are.</summary>
internal static class ReceiverBacklog
{
    /// <summary>Says how to get the records that a removed HSM or machine has not forwarded, if the cluster has receivers.</summary>
    public static void Report(Layout layout, string cluster, string removed, IProgress<ProgressReport> progress)
    {
        if (ListReceivers(layout, cluster) is [_, ..] names)
        {
            progress.Warning(
                $"No other machine forwards the logs of {removed}, so these receivers may lack the last records: {string.Join(", ", names)}. Find the time of the last one that they have, and export the rest with `strongroom audit list --since TIME --json` and `strongroom trail list --since TIME --lines N --json`."
            );
        }
    }

    private static string[] ListReceivers(Layout layout, string cluster)
    {
        try
        {
            var names =
                from hsm in DeploymentFile.Read(layout).Hsms
                where hsm.Cluster == cluster
                from receiver in LocalLogs.ReadAuditSettings(layout, hsm)?["forward"] as JsonArray ?? []
                select $"{receiver?["name"]}";
            return [.. names.Distinct()];
        }
        catch (Exception failed) when (SettingMerge.IsFailure(failed))
        {
            return []; // The removal has succeeded, and `status` names the file.
        }
    }
}
