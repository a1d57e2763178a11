using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Sharing;

namespace Strongroom.Deployment.Backups.Records;

/// <summary>
/// The account and the region in which the CloudHSM API has created a cluster. Without this record, the other machines would show the cluster to their first
/// account.
/// </summary>
internal static class SharedOwner
{
    private const string Name = "api/owner";

    /// <summary>Adds the record if this machine has created the cluster. Returns the same object if nothing is missing.</summary>
    public static RecordSet Share(ClusterEntry? entry, RecordSet shared) =>
        entry is { IsAdopted: false, Deleted: null } && shared.Find(SharedValue.Kind, Name) is var stored && stored?.Json != TextOf(entry)
            ? shared.With(SharedValue.Kind, SharedValue.After(stored, 0, isNew: true, Name, TextOf(entry)))
            : shared;

    /// <summary>Gives a cluster and its backups to the account that has created it on another machine. Returns the same object if they have it.</summary>
    /// <param name="isAccount">Whether this deployment has an account. A cluster that was restored without its KMS may name another one.</param>
    public static ApiRecord Follow(ApiRecord record, string cluster, RecordSet shared, Func<string, bool> isAccount) =>
        record.Find(cluster) is { IsAdopted: true } entry
        && shared.Find(SharedValue.Kind, Name)?.Json?.Trim('"').Split(' ') is [var account, var region]
        && (entry.Account, entry.Region, entry.HasSharedOwner) != (account, region, true)
        && isAccount(account)
            ? record.With(entry with { Account = account, Region = region, HasSharedOwner = true }) with
            {
                Backups =
                [
                    .. record.Backups.Select(backup =>
                        (backup.Content, backup.Account) == (cluster, entry.Account) ? backup with { Account = account } : backup
                    ),
                ],
            }
            : record;

    private static string TextOf(ClusterEntry entry) => $"\"{entry.Account} {entry.Region}\"";
}
