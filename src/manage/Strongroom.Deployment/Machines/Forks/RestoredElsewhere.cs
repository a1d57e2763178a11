using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;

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
        let backupAndHsms = new HsmClusterFiles(layout, hsm.Id).ReadUnknownHsms()
        where backupAndHsms is [_, _, ..]
        let backup = backupAndHsms[0]
        let unknownHsms = backupAndHsms[1..]
        where !unknownHsms.Intersect(ListKnownHsms(layout, hsm)).Any()
        select new Finding(
            FindingKind.RestoredElsewhere,
            hsm.Cluster,
            $"{hsm.Cluster} may have been restored elsewhere: the repository has {backup} of a later epoch, by {unknownHsms[0]}, which this machine does not know"
        );

    /// <summary>Like <see cref="Find"/>, but first waits briefly until the backup repository has been listed.</summary>
    /// <remarks>It warns if the repository could not be read. Call this before asking for shares.</remarks>
    public static async Task<Finding[]> AwaitAsync(Layout layout, IEnumerable<HsmId> sealedHsms, IProgress<ProgressReport> progress, CancellationToken cancel)
    {
        var hasRepository = new RegionFiles(layout).RegionsWithRepository is not [];
        var joinedHsms = hasRepository ? sealedHsms.Where(layout.HasJoined) : [];
        var hsms = joinedHsms.Select(hsm => new HsmClusterFiles(layout, hsm)).ToArray();
        await new PollTimer(ListedWithin).WaitUntilAsync(() => hsms.All(files => files.AreUnknownHsmsCurrent), cancel);

        if (!hsms.All(files => files.HasReadRepository))
        {
            progress.Warning(
                "Warning: the backup repository could not be read, so a restore elsewhere would go unnoticed. "
                    + "If the cluster was restored on other machines, don't unseal this one."
            );
        }

        return [.. Find(layout)];
    }

    /// <summary>Returns the id of a backup of the newest epoch, followed by the HSMs that made such backups.</summary>
    /// <remarks>The result is empty if this machine knows any of these HSMs.</remarks>
    /// <param name="backups">The cluster's backups, each with its id, its HSM and its epoch.</param>
    /// <param name="reached">See <see cref="HsmClusterFiles.ReadReachedEpoch"/>.</param>
    internal static string[] FindUnknownHsms((string Id, string Hsm, ulong Epoch)[] backups, string[] knownHsms, ulong? reached)
    {
        var newestEpoch = backups.Select(backup => backup.Epoch).DefaultIfEmpty().Max();
        var newest = Array.FindAll(backups, backup => backup.Epoch == newestEpoch);

        // A freshly restored HSM also knows none of these HSMs, but needs no warning. So check that this machine
        // came earlier: it has reached only a lower epoch, or it knows the HSM of some backup.
        bool IsByKnownHsm((string Id, string Hsm, ulong Epoch) backup) => knownHsms.Contains(backup.Hsm);
        var cameEarlier = newestEpoch > reached || backups.Any(IsByKnownHsm);
        var isReplaced = cameEarlier && !newest.Any(IsByKnownHsm);
        return isReplaced ? [newest[0].Id, .. newest.Select(backup => backup.Hsm).Distinct()] : [];
    }

    internal static void RecordUnknownHsms(Layout layout, HsmRecord hsm, ListedBackup[] backups)
    {
        var files = new HsmClusterFiles(layout, hsm.Id);
        var listed = backups.Select(backup => (backup.Id, backup.Entry!.Hsm!, backup.Entry.Position!.Epoch));
        files.WriteUnknownHsms(FindUnknownHsms([.. listed], ListKnownHsms(layout, hsm), files.ReadReachedEpoch()));
    }

    private static string[] ListKnownHsms(Layout layout, HsmRecord hsm)
    {
        HsmRecord[] local = [.. DeploymentFile.Read(layout).Hsms.Where(record => record.Cluster == hsm.Cluster)];
        return [.. local.Select(own => own.Hsm), .. KnownCluster.FindRemoteHsms(layout, local).Select(place => place.Hsm)];
    }
}
