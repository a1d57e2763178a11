using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Machines.Recovering;

/// <summary>Says which writes a recovery from this machine loses, and whether a backup has them.</summary>
internal sealed class RecoveryLoss(Layout layout, MachineList list, IProgress<ProgressReport> progress)
{
    private readonly LastContact _contact = new(layout, list);

    /// <summary>Warns of the writes that would be lost. Throws if a backup or another machine may have them.</summary>
    /// <param name="copy">The last commit in this machine's copy. The HSM may have seen later ones elsewhere.</param>
    /// <param name="ignoresBackups">Whether a newer backup, or an unreadable repository, only warns.</param>
    public async Task CheckAsync(BackupPosition copy, bool ignoresBackups, CancellationToken cancel)
    {
        var fork = ForkReport.FindOpen(list);
        var facts = await ForkFacts.ReadAsync(layout, list.Cluster, cancel);
        var hasNewerSide = fork is { HasHistory: true };
        var lacksNewerSide = facts.Missing is not [] && !hasNewerSide;
        bool IsRelevant(ListedBackup backup) => !hasNewerSide || MayBeOfOwnSide(backup, facts);
        var obstacle = lacksNewerSide ? DescribeMissingSide() : await FindNewerBackupAsync(copy, IsRelevant, cancel);

        if (obstacle is { } found)
        {
            if (!ignoresBackups)
            {
                throw new RefusalException($"{found.Text} Nothing was changed.", $"{found.Remedy} To continue anyway, add --ignore-newer-backup.");
            }

            progress.Warning(found.Text);
        }

        if (hasNewerSide)
        {
            progress.Warning(
                fork!.StoreBackup is { } file
                    ? $"The other side of the fork is given up. Its keys are in {Path.Combine(layout.Backups, file)}."
                    : "The other side of the fork is given up, and this machine has no backup of it. Keep the other machines' folders."
            );
        }

        var lastSeen = hasNewerSide ? facts.OwnEnd : _contact.Position;
        if (LastContact.IsNewer(lastSeen, copy))
        {
            progress.Warning(
                $"The member of etcd on {list.Member.Name} lagged, so earlier writes are lost too. Its copy ends at sequence {copy.Sequence} of the cluster and {copy.KmsSequence} of the KMS. This machine had seen {lastSeen.Sequence} and {lastSeen.KmsSequence ?? 0}."
            );
        }

        if (!hasNewerSide)
        {
            var when = _contact.Time is { } time ? $"; by its clock, that was at {time:u}" : "";
            progress.Warning(
                $"All writes since {list.Member.Name} last reached the other machines are lost{when}. "
                    + "Check the keys that were created since then. Repeat deletions of users and access keys. Open requests end."
            );
        }
    }

    private (string Text, string Remedy) DescribeMissingSide()
    {
        var text = $"The store is forked, and {list.Member.Name} does not have the newer side.";
        return (text, $"Start all machines, and follow `{OwnCommand.In(layout, "status")}`.");
    }

    // Whether a backup may come from this machine's side of the fork. Sequence numbers can't show that.
    // It may if it has no proof of its head, or if the cluster's store lacks that head.
    private static bool MayBeOfOwnSide(ListedBackup backup, ForkFacts facts) =>
        backup.Entry!.Position!.Proof is null || facts.Missing.Any(head => head.Witness == backup.Id);

    // Describes a backup that is newer than this machine's copy, or is unreadable. Null if there is none.
    private async Task<(string Text, string Remedy)?> FindNewerBackupAsync(BackupPosition copy, Predicate<ListedBackup> isRelevant, CancellationToken cancel)
    {
        const string Repair = "Repair the backup repository, and repeat the command.";
        var regions = new RegionFiles(layout);
        try
        {
            if (regions.ReadTarget(regions.RegionOf(list.Cluster)) is not { } repository)
            {
                return null;
            }

            var listed = await ListedBackup.ListAsync(repository, cancel);
            var newer = Array.Find(listed, backup =>
                backup is { Fault: null, Entry: { Position: { } position } entry }
                && entry.Content == list.Cluster.Cluster
                && LastContact.IsNewer(position, copy)
                && isRelevant(backup)
            );
            if (newer is not null)
            {
                return (
                    $"{newer.Id} from {newer.Entry!.Created:u} has commits that are not in this machine's copy, and may have keys that {list.Member.Name} lacks.",
                    $"Restore that backup on a new machine, with `strongroom restore --repository {ShellWord.Quote(repository.Store)}`."
                );
            }

            return Array.Find(listed, backup => backup.IsUnread) is { } unread
                ? ($"{unread.Id} may be newer than this machine's copy, but {unread.Fault}", Repair)
                : null;
        }
        catch (RefusalException unread)
        {
            return ($"Cannot look for a newer backup: {unread.Message}", Repair);
        }
    }
}
