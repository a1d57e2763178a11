using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Time;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.SharedRecords;

/// <summary>The one place that decides which changes of shared records need approvals. Without a quorum for the service Cluster, only jobs do.</summary>
internal sealed class SharedRecordGuard(ClusterView state, ApprovalRequests requests, JobRules jobs, Clock clock)
{
    // The protocol can't list a longer request.
    private const int MaxOperationLength = 4096;

    private static readonly TimeSpan RestoreWithin = TimeSpan.FromMinutes(10);
    private static readonly Cause Malformed = new(Rv.ArgumentsBad, "the shared record is not valid, or too long to show to admins");
    private static readonly SharedRecord QuorumMark = new("cluster/quorum", "{}"u8.ToArray());

    private readonly MachineListRules _machines = new(state, requests);

    // By the boot clock. It is set before the HSM serves.
    private TimeSpan? _restoreEnds;

    /// <summary>The records as machines see them. One more record, which is not stored, shows that the cluster has a quorum.</summary>
    public SharedRecordSet VisibleRecords => HasQuorum ? state.Shared.With(QuorumMark, state.Shared.Changed) : state.Shared;

    private bool HasQuorum => state.Quorum.Cluster > 1;

    public void NoteAcceptedBackup() => _restoreEnds = clock.Now.SinceBoot + RestoreWithin;

    /// <summary>Returns the approval that a change needs, or its refusal. Call this in its transaction.</summary>
    public Requirement FindRequirement(ISealedView view, SharedRecord record)
    {
        view.Version(QuorumRecord.Path); // Makes the commit depend on the quorum settings.
        if (record.Name == QuorumMark.Name || record.Name.StartsWith(DeclinedProtections.Prefix, StringComparison.Ordinal))
        {
            return new(Refusal: Malformed);
        }

        if (StolenMachines.RefuseMark(state, view, record) is { } refusal)
        {
            return new(Refusal: refusal);
        }

        try
        {
            if (JobRules.AppliesTo(record.Name))
            {
                return RefuseUnreadable(jobs.FindRequirement(view, record));
            }

            return HasQuorum ? RefuseUnreadable(FindRequirement(record)) : Requirement.None;
        }
        catch (Exception failure) when (SharedJson.IsMalformed(failure))
        {
            return new(Refusal: Malformed);
        }
    }

    // Refuses an operation whose text admins could not read, because it is too long or is not printable ASCII.
    private static Requirement RefuseUnreadable(Requirement requirement)
    {
        ReadOnlySpan<char> text = requirement.OperationText;
        bool isReadable = text.Length <= MaxOperationLength && !text.ContainsAnyExceptInRange(' ', '~');
        return isReadable ? requirement : new Requirement(Refusal: Malformed);
    }

    private Requirement FindRequirement(SharedRecord record)
    {
        if (record.Name.StartsWith(ListedMachine.Prefix, StringComparison.Ordinal))
        {
            return _machines.FindRequirement(record);
        }

        string? operation = RetentionRules.FindOperationText(state.Shared, record);
        bool needsApproval = operation is not null && !jobs.ApprovesRepository(record) && !IsPartOfRestore(record);
        return needsApproval ? new(operation) : Requirement.None;
    }

    private bool IsPartOfRestore(SharedRecord record) => clock.Now.SinceBoot < _restoreEnds && RetentionRules.IsSetByRestore(record.Name);
}
