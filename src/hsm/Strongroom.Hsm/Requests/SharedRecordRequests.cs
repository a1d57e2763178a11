using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.SharedRecords;
using Strongroom.Hsm.Time;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>The settings that the cluster's machines share. The administrator of a host writes them, with approvals where the guard asks for them.</summary>
public sealed class SharedRecordRequests
{
    private const int MaxRecords = 4096;

    private static readonly Cause BadName = new(Rv.ArgumentsBad, "the name of a shared record must be printable ASCII without spaces");
    private static readonly Cause TooMany = new(Rv.DeviceMemory, "the cluster already has 4096 shared records");

    private readonly ClusterView _state;
    private readonly Committer _committer;
    private readonly Journal _journal;
    private readonly Clock _clock;
    private readonly ApprovalRequests _requests;
    private readonly SharedRecordGuard _guard;

    internal SharedRecordRequests(ClusterView state, Committer committer, Journal journal, ApprovalRequests requests, JobRules jobs, Clock clock)
    {
        _state = state;
        _committer = committer;
        _journal = journal;
        _requests = requests;
        _clock = clock;
        _guard = new(state, requests, jobs, clock);
    }

    /// <summary>Returns the records, ordered by name, and the time since their last change.</summary>
    public (ulong Version, TimeSpan Age, IEnumerable<SharedRecord> Records) Read()
    {
        SharedRecordSet shared = _guard.VisibleRecords;
        return (shared.Version, _clock.Now.SinceBoot - shared.Changed, shared.ByName.Values);
    }

    /// <summary>Returns the content of a record; empty if there is none.</summary>
    public ReadOnlyMemory<byte> Find(string name) => _state.Shared.ByName.GetValueOrDefault(name)?.Content ?? default;

    /// <summary>Notes that admins accepted a restored backup. The backup's repository and log settings then count as approved.</summary>
    public void NoteAcceptedBackup() => _guard.NoteAcceptedBackup();

    /// <summary>Writes or deletes a record if the records still have this version.</summary>
    /// <returns>The new version, or 0 if the records have another one.</returns>
    public async ValueTask<Outcome<ulong>> WriteAsync(ulong version, SharedRecord record, CancellationToken cancel)
    {
        if (record.Name.Length == 0 || record.Name.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            return BadName;
        }

        string? unapproved = null; // Propose sets it to the operation that admins must still approve.
        Outcome<ulong> done = await _committer.TryAsync(view => ProposeWrite(view, version, record, out unapproved), cancel);
        if (done.Cause == Refusals.QuorumNeeded && unapproved is not null)
        {
            // Only the opening of the request is logged, because the servers repeat an edit until it is approved.
            Outcome<RequestInfo> opened = await _requests.OpenAsync(unapproved, question: "", QuorumService.Cluster, cancel);
            return opened.IsOk ? AdminRefusals.RequestWaits(opened.Value.Number, unapproved, opened.Value.Missing) : opened.Cause;
        }

        bool isOutdated = done.IsOk && done.Value == 0;
        if (!isOutdated)
        {
            await _journal.RecordAsync(AuditOperation.ChangeSetting, $"{record.Name} {(record.Content.IsEmpty ? "deleted" : "written")}", done.Rv);
        }

        return done;
    }

    private Proposal<Outcome<ulong>> ProposeWrite(ISealedView view, ulong version, SharedRecord record, out string? unapproved)
    {
        unapproved = null;

        // Reading the version makes this change run again if the same commit already changes the record.
        string path = SharedRecord.Prefix + record.Name;
        bool exists = view.Version(path) is not null;
        SharedRecordSet current = _guard.VisibleRecords;
        SharedRecordSet next = current.With(record, default);
        if (current.Version != version)
        {
            return WriteNothing(0ul); // 0 tells the caller that its version is outdated.
        }

        if (next.ByName.Count > MaxRecords)
        {
            return WriteNothing(TooMany);
        }

        if (record.Content.IsEmpty && !exists)
        {
            return WriteNothing(version); // The record is already deleted.
        }

        Requirement requirement = _guard.FindRequirement(view, record);
        if (requirement.Refusal is { } refusal)
        {
            return WriteNothing(refusal);
        }

        Change change = record.Content.IsEmpty ? Change.Delete(path) : Change.Put(path, record.Write());
        if (requirement.OperationText is null)
        {
            return Proposal.Write<Outcome<ulong>>(next.Version, [change, .. requirement.Changes]);
        }

        var mandate = _requests.Permit(requirement.OperationText, QuorumService.Cluster, isFinal: !requirement.IsStep);
        if (mandate is not null && mandate.FindRefusal(view) is null)
        {
            return Proposal.Write<Outcome<ulong>>(next.Version, [change, .. requirement.Changes, .. mandate.UseUp(view)]);
        }

        unapproved = requirement.OperationText;
        return WriteNothing(requirement.IsStep ? MachineListRules.Unapproved : Refusals.QuorumNeeded);

        static Proposal<Outcome<ulong>> WriteNothing(Outcome<ulong> answer) => Proposal.Refuse(answer);
    }
}
