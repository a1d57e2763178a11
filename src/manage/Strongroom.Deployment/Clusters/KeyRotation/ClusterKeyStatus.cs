using System.Globalization;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Clusters.KeyRotation;

/// <summary>Describes what remains of a rotation of the cluster key, and when the next one begins.</summary>
public static class ClusterKeyStatus
{
    /// <summary>Reports each cluster as its most current HSM sees it. Reports nothing for a cluster with one key and no schedule.</summary>
    public static void Report(IEnumerable<HsmStatus> hsms, IProgress<ProgressReport> progress)
    {
        foreach (var ofCluster in hsms.GroupBy(hsm => hsm.Cluster))
        {
            var hsm = ofCluster.MaxBy(other => other.Sequence)!;
            var rotation = hsm.Report.Module.Rotation;
            if (rotation.RecordsLeft > 0)
            {
                var recordsAre = Plural.Of(rotation.RecordsLeft, "record is", "records are");
                progress.Line($"{hsm.Cluster}: {recordsAre} not yet encrypted under the newest cluster key.");
            }

            var allHaveNewestKey = ListAwaitedHsms(hsm) is "";
            if (rotation.OldKeys > 0 && allHaveNewestKey)
            {
                ReportOldKeys(hsm.Cluster, lacking: "", rotation.KeptUntil, progress);
            }

            ReportNextRotation(hsm.Cluster, rotation.Next, progress);
        }
    }

    /// <summary>Names the HSMs for which this HSM still keeps old cluster keys, or returns "" for none.</summary>
    internal static string ListAwaitedHsms(HsmStatus hsm) =>
        hsm.Report.Module.Rotation is { OldKeys: > 0 } rotation ? string.Join(", ", rotation.AwaitedHsms) : "";

    /// <param name="lacking">The HSMs that have not confirmed the newest key. Empty if all have.</param>
    /// <param name="keptUntil">In seconds since 1970. 0 if it is not known yet.</param>
    internal static void ReportOldKeys(string cluster, string lacking, ulong keptUntil, IProgress<ProgressReport> progress)
    {
        if (lacking.Length > 0)
        {
            progress.Warning($"{cluster}: the old cluster keys are kept until these HSMs serve or are removed: {lacking}.");
        }
        else if (keptUntil > 0)
        {
            progress.Line($"{cluster}: the old cluster keys are kept until {FormatDay(keptUntil)}, for older copies of the store.");
        }
    }

    internal static void ReportNextRotation(string cluster, ulong next, IProgress<ProgressReport> progress)
    {
        if (next > 0)
        {
            progress.Line($"{cluster}: the next rotation of the cluster key is due on {FormatDay(next)}.");
        }
    }

    private static string FormatDay(ulong seconds) => DateTimeOffset.FromUnixTimeSeconds((long)seconds).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
}
