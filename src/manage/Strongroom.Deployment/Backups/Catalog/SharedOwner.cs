using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>The account and the region in which the CloudHSM API has created a cluster.</summary>
/// <remarks>Without this record, the other machines would show the cluster to their first account.</remarks>
internal static class SharedOwner
{
    private const string Name = "api/owner";

    /// <summary>Stores the cluster's account and region in the shared records, if this machine created it.</summary>
    /// <returns>The same object if nothing changes.</returns>
    public static RecordSet Share(ClusterEntry? entry, RecordSet shared)
    {
        if (entry is not { IsAdopted: false, Deleted: null })
        {
            return shared;
        }

        var stored = shared.Find(SharedValue.Kind, Name);
        var json = $"\"{entry.Account} {entry.Region}\"";
        return stored?.Json == json ? shared : shared.With(SharedValue.Kind, SharedValue.CreateSuccessor(stored, 0, isNew: true, Name, json));
    }

    /// <summary>Gives a cluster and its backups to the account that has created it on another machine. Returns the same object if they have it.</summary>
    /// <param name="isAccount">Whether this deployment has an account. A cluster that was restored without its KMS may name another one.</param>
    public static ApiRecord Follow(ApiRecord record, string cluster, RecordSet shared, Func<string, bool> isAccount)
    {
        if (record.Find(cluster) is not { IsAdopted: true } entry)
        {
            return record;
        }

        // The value is the JSON string "ACCOUNT REGION".
        var owner = shared.Find(SharedValue.Kind, Name)?.Json?.Trim('"').Split(' ');
        if (owner is not [var account, var region])
        {
            return record;
        }

        var hasThisOwner = entry.HasSharedOwner && entry.Account == account && entry.Region == region;
        if (hasThisOwner || !isAccount(account))
        {
            return record;
        }

        var backups = record.Backups.Select(backup =>
            backup.Content == cluster && backup.Account == entry.Account ? backup with { Account = account } : backup
        );
        return record.With(entry with { Account = account, Region = region, HasSharedOwner = true }) with { Backups = [.. backups] };
    }
}
