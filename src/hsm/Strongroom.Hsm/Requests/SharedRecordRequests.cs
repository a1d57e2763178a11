using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Time;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>The settings that the cluster's machines share. They are for the administrator of the host, who can also edit the files that have them.</summary>
public sealed class SharedRecordRequests
{
    private const int MaxRecords = 4096;

    private static readonly Cause BadName = new(Rv.ArgumentsBad, "the name of a shared record must be printable ASCII without spaces");
    private static readonly Cause TooMany = new(Rv.DeviceMemory, "the cluster already has 4096 shared records");
    private static readonly Cause TooOld = new(Rv.FunctionNotSupported, "an HSM of the cluster can't read shared records. Upgrade all HSMs");

    private readonly ClusterView _state;
    private readonly Committer _committer;
    private readonly Journal _journal;
    private readonly Clock _clock;

    internal SharedRecordRequests(ClusterView state, Committer committer, Journal journal, Clock clock) =>
        (_state, _committer, _journal, _clock) = (state, committer, journal, clock);

    private bool IsSupported => _state.Membership.WrittenForm >= SharedRecord.Form;

    /// <summary>Returns the records, ordered by name, and the time since their last change. The version is 0 while an HSM is too old for them.</summary>
    public (ulong Version, TimeSpan Age, IEnumerable<SharedRecord> Records) Read()
    {
        SharedRecordSet shared = _state.Shared;
        return (IsSupported ? shared.Version : 0, _clock.Now.SinceBoot - shared.Changed, shared.ByName.Values);
    }

    /// <summary>Returns the content of a record; empty if there is none.</summary>
    public ReadOnlyMemory<byte> Find(string name) => _state.Shared.ByName.GetValueOrDefault(name)?.Content ?? default;

    /// <summary>Writes or deletes a record if the records still have this version.</summary>
    /// <returns>The new version, or 0 if the records have another one.</returns>
    public async ValueTask<Outcome<ulong>> WriteAsync(ulong version, SharedRecord record, CancellationToken cancel)
    {
        if (record.Name.Length == 0 || record.Name.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            return BadName;
        }

        Outcome<ulong> done = await _committer.TryAsync(view => Propose(view, version, record), cancel);
        if (!done.IsOk || done.Value != 0)
        {
            await _journal.RecordAsync(AuditOperation.ChangeSetting, $"{record.Name} {(record.Content.IsEmpty ? "deleted" : "written")}", done.Rv);
        }

        return done;
    }

    private Proposal<Outcome<ulong>> Propose(ISealedView view, ulong version, SharedRecord record)
    {
        // After an earlier change of this record in the same commit, this change is evaluated again.
        string path = SharedRecord.Prefix + record.Name;
        bool exists = view.Version(path) is not null;
        SharedRecordSet next = _state.Shared.With(record, default);
        return !IsSupported ? Proposal.Refuse<Outcome<ulong>>(TooOld)
            : _state.Shared.Version != version ? Proposal.Refuse<Outcome<ulong>>(0ul)
            : next.ByName.Count > MaxRecords ? Proposal.Refuse<Outcome<ulong>>(TooMany)
            : !record.Content.IsEmpty ? Proposal.Write<Outcome<ulong>>(next.Version, Change.Put(path, record.Write()))
            : exists ? Proposal.Write<Outcome<ulong>>(next.Version, Change.Delete(path))
            : Proposal.Refuse<Outcome<ulong>>(version);
    }
}
