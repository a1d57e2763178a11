using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>
/// Recognises a cluster that has continued on other machines, while this one was off. A restore begins a new epoch with a new HSM, which this machine does not
/// know. A sealed HSM can't authenticate the repository's manifests, so this only warns.
/// </summary>
public static class RestoredElsewhere
{
    private static readonly TimeSpan ListedWithin = TimeSpan.FromSeconds(5);

    public static IEnumerable<Finding> Find(Layout layout) =>
        from hsm in DeploymentFile.Read(layout).Hsms.DistinctBy(hsm => hsm.Cluster)
        let note = new HsmClusterFiles(layout, hsm.Id).ReadStrangers()
        where note is [_, _, ..] && !note[1..].Intersect(ListKnownHsms(layout, hsm)).Any()
        select new Finding(
            FindingKind.RestoredElsewhere,
            hsm.Cluster,
            $"{hsm.Cluster} may have been restored elsewhere: the repository has {note[0]} of a later epoch, by {note[1]}, which this machine does not know"
        );

    /// <summary>Like <see cref="Find"/>, but gives the servers a moment to list the repository after a start.</summary>
    public static async Task<Finding[]> AwaitAsync(Layout layout, CancellationToken cancel)
    {
        HsmClusterFiles[] hsms = new RegionFiles(layout).Stored is []
            ? []
            : [.. DeploymentFile.Read(layout).Hsms.Where(hsm => layout.HasJoined(hsm.Id)).Select(hsm => new HsmClusterFiles(layout, hsm.Id))];
        for (var poll = new PollTimer(ListedWithin); !hsms.All(files => files.AreStrangersCurrent) && !poll.IsOver; )
        {
            await poll.PauseAsync(cancel);
        }

        return [.. Find(layout)];
    }

    /// <summary>Returns a backup of the newest epoch, and the HSMs that have made that epoch's backups. Empty unless all of them are new to this machine.</summary>
    /// <param name="backups">The cluster's backups, each with its id, its HSM and its epoch.</param>
    internal static string[] FindStrangers((string Id, string Hsm, ulong Epoch)[] backups, string[] known)
    {
        var epoch = backups.Select(backup => backup.Epoch).DefaultIfEmpty().Max();
        var newest = Array.FindAll(backups, backup => backup.Epoch == epoch);

        // Without a backup of a known HSM, nothing shows that this machine's epoch is the earlier one.
        var isOutranked = backups.Any(backup => known.Contains(backup.Hsm)) && !newest.Any(backup => known.Contains(backup.Hsm));
        return isOutranked ? [newest[0].Id, .. newest.Select(backup => backup.Hsm).Distinct()] : [];
    }

    internal static void Note(Layout layout, HsmRecord hsm, ListedBackup[] backups) =>
        new HsmClusterFiles(layout, hsm.Id).WriteStrangers(
            FindStrangers([.. backups.Select(backup => (backup.Id, backup.Entry!.Hsm!, backup.Entry.Position!.Epoch))], ListKnownHsms(layout, hsm))
        );

    private static string[] ListKnownHsms(Layout layout, HsmRecord hsm)
    {
        HsmRecord[] here = [.. DeploymentFile.Read(layout).Hsms.Where(one => one.Cluster == hsm.Cluster)];
        return [.. here.Select(one => one.Hsm), .. KnownCluster.ElsewhereOf(layout, here).Select(place => place.Hsm)];
    }
}
