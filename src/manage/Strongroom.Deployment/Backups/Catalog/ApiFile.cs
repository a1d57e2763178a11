using System.Collections.Concurrent;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>cloudhsm-api.json. Only one process at a time can have it open.</summary>
/// <remarks>Each change replaces the file durably before the API answers, so a crash loses no promise.</remarks>
public sealed class ApiFile : IDisposable
{
    private readonly Layout _layout;
    private readonly ConcurrentDictionary<string, ClusterRecords> _storesByCluster = new(StringComparer.Ordinal);
    private readonly IDisposable _heldLock;

    // Held during a change, so that changes happen one after the other. Readers need no lock: they read the current record, which is replaced as a whole.
    private readonly Lock _changing = new();
    private volatile ApiRecord _current;

    private ApiFile(Layout layout, IDisposable heldLock, ApiRecord current)
    {
        _layout = layout;
        _heldLock = heldLock;
        _current = current;
    }

    public ApiRecord Current => _current;

    /// <summary>Whether the deployment has an account. By default it returns false, so no cluster changes its owner.</summary>
    public Func<string, bool> IsAccount { get; set; } = _ => false;

    /// <exception cref="RefusalException">Another process has the file open, or it can't be read.</exception>
    public static ApiFile Open(Layout layout)
    {
        var heldLock = new ApiRecordFile(layout).Lock();
        try
        {
            return new ApiFile(layout, heldLock, ReadFrom(layout));
        }
        catch
        {
            heldLock.Dispose();
            throw;
        }
    }

    /// <summary>Changes the record, and returns it. Nothing is written if the record stays the same object.</summary>
    /// <param name="change">Can refuse the change by throwing.</param>
    public ApiRecord Change(Func<ApiRecord, ApiRecord> change)
    {
        lock (_changing)
        {
            var changed = change(_current);
            if (!ReferenceEquals(changed, _current))
            {
                new ApiRecordFile(_layout).Write(changed);
                _current = changed;
            }

            return changed;
        }
    }

    /// <summary>Changes one backup, if it still exists. Nothing is written if the result is equal.</summary>
    public void ChangeBackup(string id, Func<BackupEntry, BackupEntry> change) => Change(record => record.WithBackup(id, change));

    /// <summary>Changes the <see cref="SharedChoices"/> of a cluster and its backups, for all machines.</summary>
    /// <param name="change">May run several times.</param>
    /// <exception cref="RefusalException">The change was not committed, or it is not known whether it was.</exception>
    public ApiRecord ChangeSettings(string cluster, Func<ApiRecord, ApiRecord> change) =>
        Change(record =>
        {
            if (record.Find(cluster) is not { Deleted: null })
            {
                return change(record);
            }

            var store = SharedRecordsOf(cluster);
            if (store.Read() is null) // The shared records are unavailable, so only the local copy changes.
            {
                var changedHere = change(record);
                store.RequireAlone();
                if (record.NeedsApprovals(cluster))
                {
                    throw new RefusalException(
                        $"{cluster} has a quorum, so its settings change only while its HSM serves. Start and unseal the HSM.",
                        Problem.NotCommitted
                    );
                }

                return SharedChoices.MarkChanged(record, changedHere, cluster, isFinal: !store.HasOtherMachines);
            }

            // Copy the other machines' choices, share this machine's earlier ones, and then make and share the change.
            var changed = record; // Set by the lambda, which may run several times.
            store.Change(shared =>
            {
                var followed = SharedChoices.Follow(record, cluster, shared);
                var approved = SharedChoices.UndoUnapprovedRetention(followed, cluster, shared);
                (var beforeChange, shared) = SharedChoices.Share(approved, cluster, shared);
                var marked = SharedChoices.MarkChanged(beforeChange, change(beforeChange), cluster, isFinal: true);
                (changed, shared) = SharedChoices.Share(marked, cluster, shared);
                return WithOwner(changed, cluster, shared);
            });
            return changed;
        });

    /// <summary>Like <see cref="ChangeSettings"/>, for the cluster of a backup.</summary>
    public ApiRecord ChangeSettingsOfBackup(string backup, Func<ApiRecord, ApiRecord> change) =>
        ChangeSettings(Array.Find(_current.Backups, entry => entry.Backup == backup)?.Content ?? "", change);

    /// <summary>Copies the shared settings into this file. Other machines or a restore may have changed them.</summary>
    /// <returns>The clusters with unshared local settings. <see cref="ChangeSettings"/> shares them.</returns>
    public string[] FollowSettings()
    {
        var unshared = new List<string>();
        foreach (var cluster in _current.Clusters.Where(entry => entry.Deleted is null).Select(entry => entry.Cluster))
        {
            if (SharedRecordsOf(cluster).Read()?.Records is not { } shared)
            {
                continue;
            }

            ApiRecord Follow(ApiRecord record)
            {
                var withChoices = SharedChoices.Follow(WithCurrentQuorum(record, cluster, shared), cluster, shared);
                return SharedOwner.Follow(withChoices, cluster, shared, IsAccount);
            }

            var snapshot = _current;
            if (!ReferenceEquals(Follow(snapshot), snapshot)) // Take the lock only if something changes.
            {
                Change(Follow);
            }

            // WithOwner returns the same object unless it has to write the cluster's owner.
            bool LacksOwnerRecord() => !ReferenceEquals(WithOwner(_current, cluster, shared), shared);
            if (SharedChoices.HasUnshared(_current, cluster, shared) || LacksOwnerRecord())
            {
                unshared.Add(cluster);
            }
        }

        return [.. unshared];
    }

    /// <summary>If the cluster has a quorum and its approval is missing, opens a request and throws.</summary>
    /// <param name="subject">What is deleted. Approvers read it after the words "give up".</param>
    public void PermitDeletion(string cluster, string subject)
    {
        bool HasSharedQuorum() => SharedRecordsOf(cluster).Read() is { } shared && ClusterRecords.HasQuorum(shared.Records);
        if (_current.NeedsApprovals(cluster) || HasSharedQuorum())
        {
            SharedRecordsOf(cluster).PermitDeletion(subject);
        }
    }

    public void Dispose() => _heldLock.Dispose();

    // Copies from the shared records whether the cluster has a quorum. Returns the same object if that is unchanged.
    private static ApiRecord WithCurrentQuorum(ApiRecord record, string cluster, RecordSet shared) =>
        record.Find(cluster) is { } entry && entry.HasQuorum != ClusterRecords.HasQuorum(shared)
            ? record.With(entry with { HasQuorum = !entry.HasQuorum })
            : record;

    // Adds the record that names the cluster's account, but only if there are other machines to read it.
    private RecordSet WithOwner(ApiRecord record, string cluster, RecordSet shared)
    {
        var withOwner = SharedOwner.Share(record.Find(cluster), shared);
        return !ReferenceEquals(withOwner, shared) && SharedRecordsOf(cluster).HasOtherMachines ? withOwner : shared;
    }

    private ClusterRecords SharedRecordsOf(string cluster) => _storesByCluster.GetOrAdd(cluster, id => new(_layout, id));

    /// <summary>Reads the current record without opening the file for changes. Another process may have it open.</summary>
    public static ApiRecord ReadFrom(Layout layout) => new ApiRecordFile(layout).Read();
}
