using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Reporting;

namespace Strongroom.Deployment.MachineChanges;

/// <summary>Says which writes a recovery from this machine loses, and whether a backup has them.</summary>
internal sealed class RecoveryLoss(Layout layout, MachineList list, IProgress<ProgressReport> progress)
{
    private readonly LastContact _contact = new(layout, list);

    /// <param name="ignoresBackups">Whether a newer backup, or a store that can't be read, only causes a warning.</param>
    public async Task CheckAsync(bool ignoresBackups, CancellationToken cancel)
    {
        if (await FindObstacleAsync(cancel) is var (text, remedy))
        {
            progress.Warning(
                ignoresBackups ? text : throw new RefusalException($"{text} Nothing was changed.", $"{remedy} To continue anyway, add --ignore-newer-backup.")
            );
        }

        progress.Warning(
            $"All writes since {list.Member.Name} last reached the other machines are lost{(_contact.Time is { } time ? $"; by its clock, that was at {time:u}" : "")}. "
                + "Check the keys that were created since then. Repeat deletions of users and access keys, and rejections of requests."
        );
    }

    private async Task<(string Text, string Remedy)?> FindObstacleAsync(CancellationToken cancel)
    {
        const string Repair = "Repair the store for backups, and repeat the command.";
        var (regions, seen) = (new RegionFiles(layout), _contact.Position);
        try
        {
            if (regions.ReadTarget(regions.RegionOf(list.Cluster)) is not { } store)
            {
                return null;
            }

            var listed = await ListedBackup.ListAsync(store, cancel);
            var newer = Array.Find(listed, backup =>
                backup is { Fault: null, Entry: { Position: { } at } entry } && entry.Content == list.Cluster.Cluster && LastContact.IsNewer(at, seen)
            );
            return newer is not null
                    ? (
                        $"{newer.Id} from {newer.Entry!.Created:u} has commits that this machine's HSM has not seen, and may have keys that {list.Member.Name} lacks.",
                        $"If {list.Member.Name} was off or cut off, restore that backup on a new machine, with `strongroom restore --from {ShellWord.Quote(store.Store)}`. If it was only sealed, its member of etcd has kept copying, and can be newer than the backup."
                    )
                : Array.Find(listed, backup => backup.IsUnread) is { } unread
                    ? ($"{unread.Id} may be newer than this machine's copy, but {unread.Fault}", Repair)
                : null;
        }
        catch (DeploymentException unread)
        {
            return ($"Cannot look for a newer backup: {unread.Message}", Repair);
        }
    }
}
