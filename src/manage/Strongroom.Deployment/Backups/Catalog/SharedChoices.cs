using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>
/// The members of one entry that callers of the CloudHSM API choose. They are a record in the cluster's store, so all servers give the same answer. The
/// entry in cloudhsm-api.json is a copy, with which the API also works while the cluster is sealed or has no HSM.
/// </summary>
internal abstract class SharedChoices
{
    protected abstract string RecordName { get; }

    /// <summary>Null if the choices were made without the record. They are then combined with those of the other machines.</summary>
    protected abstract SharingMark? Mark { get; }

    protected abstract string Json { get; }

    /// <summary>Whether nobody has chosen anything, so that no record is needed.</summary>
    protected virtual bool IsDefault => false;

    /// <summary>Whether this machine commits the choices again if the store has lost them.</summary>
    protected virtual bool IsOwn => true;

    protected virtual bool IsDeleted => false;

    /// <summary>Whether the removal of the record needs approvals. It then stays, so that admins approve a deletion only once.</summary>
    protected virtual bool IsRemovalGuarded => false;

    /// <summary>Copies the choices that other machines have committed. Returns the same object if there are none.</summary>
    public static ApiRecord Follow(ApiRecord record, string cluster, RecordSet shared)
    {
        foreach (var choices in ListChoices(record, cluster))
        {
            if (choices.Find(shared) is { } stored && choices.Decide(stored) == MergeStep.Follow)
            {
                record = choices.WithChoices(record, stored.Json!, new SharingMark(stored.Revision));
            }
        }

        return record;
    }

    /// <summary>Under a quorum, undoes a shorter retention that only this machine has, for example from an edit of its file.</summary>
    public static ApiRecord UndoUnapprovedRetention(ApiRecord record, string cluster, RecordSet shared)
    {
        var guarded = ClusterRecords.HasQuorum(shared) ? ListChoices(record, cluster) : [];
        foreach (var choices in guarded)
        {
            record = choices.WithMinimumRetention(record, choices.Find(shared)?.Json);
        }

        return record;
    }

    public static bool HasUnshared(ApiRecord record, string cluster, RecordSet shared) =>
        ListChoices(record, cluster).Any(choices => choices.NeedsCommit(choices.Find(shared)));

    /// <summary>Copies this machine's unshared choices into the shared records, and removes deleted ones.</summary>
    public static (ApiRecord Record, RecordSet Shared) Share(ApiRecord record, string cluster, RecordSet shared)
    {
        foreach (var choices in ListChoices(record, cluster))
        {
            var stored = choices.Find(shared);
            var hasObsoleteRecord = choices.IsDeleted && stored is not null;
            bool RemovalNeedsApproval() => choices.IsRemovalGuarded && ClusterRecords.HasQuorum(shared);
            if (hasObsoleteRecord && !RemovalNeedsApproval())
            {
                shared = shared.Without(SharedValue.Kind, value => value.Name == choices.RecordName);
            }
            else if (choices.NeedsCommit(stored))
            {
                var json = choices.Decide(stored) == MergeStep.Conflict ? choices.Combine(stored!.Json!) : choices.Json;
                var isNew = choices.Mark is null or { IsChanged: true };
                var next = SharedValue.CreateSuccessor(stored, choices.Mark?.Revision ?? 0, isNew, choices.RecordName, json);
                record = choices.WithChoices(record, json, new SharingMark(next.Revision));
                shared = shared.With(SharedValue.Kind, next);
            }
        }

        return (record, shared);
    }

    /// <summary>Marks each entry whose settings have changed, so that it is shared later.</summary>
    /// <param name="isFinal">False if other machines may change the same choices before this machine can commit.</param>
    public static ApiRecord MarkChanged(ApiRecord before, ApiRecord after, string cluster, bool isFinal)
    {
        var earlierJsonByName = ListChoices(before, cluster).ToDictionary(choices => choices.RecordName, choices => choices.Json);
        var marked = after;
        var changed = ListChoices(after, cluster).Where(current => earlierJsonByName.GetValueOrDefault(current.RecordName) != current.Json);
        foreach (var choices in changed)
        {
            SharingMark? mark = isFinal ? new(choices.Mark?.Revision ?? 0, IsChanged: true) : null;
            marked = choices.WithChoices(marked, choices.Json, mark);
        }

        return marked;
    }

    /// <summary>Returns the API's record with these choices in this entry.</summary>
    protected abstract ApiRecord WithChoices(ApiRecord record, string json, SharingMark? mark);

    /// <summary>Combines the choices of two machines, so that no backup expires sooner than either has promised.</summary>
    protected abstract string Combine(string json);

    /// <summary>Returns the API's record with at least the retention of these choices. Null stands for the defaults.</summary>
    protected abstract ApiRecord WithMinimumRetention(ApiRecord record, string? json);

    private static IEnumerable<SharedChoices> ListChoices(ApiRecord record, string cluster) =>
        record.Find(cluster) is { Deleted: null } entry
            ? [new ClusterChoices(entry), .. record.Backups.Where(backup => backup.Content == cluster).Select(backup => new BackupChoices(backup))]
            : [];

    private SharedValue? Find(RecordSet shared) => shared.Find(SharedValue.Kind, RecordName) is { Json: not null } stored ? stored : null;

    private MergeStep Decide(SharedValue? stored) => ChoiceRules.Decide(Mark, stored?.Revision, IsDefault, IsOwn, IsDeleted);

    private bool NeedsCommit(SharedValue? stored) => Decide(stored) is MergeStep.Commit or MergeStep.Conflict;
}
