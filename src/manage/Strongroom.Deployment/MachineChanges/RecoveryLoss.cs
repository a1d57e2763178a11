using Strongroom.Deployment.Backups.Offsite;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Reporting;

namespace Strongroom.Deployment.MachineChanges;

/// <summary>Says which writes a recovery from this machine loses, and whether a backup has them.</summary>
internal sealed class RecoveryLoss(Layout layout, MachineList list, IProgress<ProgressReport> progress)
{
    // The contact is noted every few seconds.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(20);

    /// <param name="ignoresBackups">Whether a newer backup is only named.</param>
    /// <exception cref="RefusalException">Another machine has made a backup after this one lost its contact.</exception>
    public async Task CheckAsync(bool ignoresBackups, CancellationToken cancel)
    {
        var contact = list.Files.LastContact;
        if (contact is not null && await FindNewerAsync(contact.Value + Tolerance, cancel) is var (newer, store))
        {
            var text =
                $"{newer.Id} was made at {newer.Entry!.Created:u}, but {list.Member.Name} last reached the other machines at {contact:u}. That backup may have keys that {list.Member.Name} lacks.";
            progress.Warning(
                ignoresBackups
                    ? text
                    : throw new RefusalException(
                        $"{text} Nothing was changed.",
                        $"Restore it on a new machine, with `strongroom restore --from {ShellWord.Quote(store)}`. To continue without these keys, add --ignore-newer-backup."
                    )
            );
        }

        progress.Warning(
            $"All writes since {list.Member.Name} last reached the other machines are lost{(contact is null ? "" : $"; that was at {contact:u}")}. "
                + "Check the keys that were created since then, and repeat deletions of users and access keys."
        );
    }

    private async Task<(ListedBackup Backup, string Store)?> FindNewerAsync(DateTimeOffset than, CancellationToken cancel)
    {
        var (regions, own) = (new RegionFiles(layout), DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Hsm).ToHashSet());
        try
        {
            return
                regions.ReadTarget(regions.RegionOf(list.Cluster)) is { } store
                && Array.Find(await ListedBackup.ListAsync(store, cancel), backup =>
                    backup is { Fault: null, Entry: { } entry }
                    && entry.Content == list.Cluster.Cluster
                    && entry.Created > than
                    && !own.Contains(entry.Hsm ?? "")
                )
                    is { } newer
                ? (newer, store.Store)
                : null;
        }
        catch (DeploymentException unread)
        {
            progress.Warning($"Cannot look for a newer backup: {unread.Message}");
            return null;
        }
    }
}
