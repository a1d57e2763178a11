using System.Globalization;
using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.ClusterKeyRotation;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Store;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Requests;

/// <summary>Replaces the cluster key, now or on a schedule. <see cref="RotationWork"/> does the rest in the background.</summary>
public sealed class RotationRequests
{
    private const int MaxDays = 3650;

    private readonly ClusterView _state;
    private readonly SealedStore _store;
    private readonly ClusterKeys _keys;
    private readonly NewKeys _newKeys;
    private readonly OldKeys _oldKeys;
    private readonly RotationWork _work;
    private readonly QuorumGate _gate;
    private readonly Journal _journal;

    internal RotationRequests(
        ClusterView state,
        SealedStore store,
        ClusterKeys keys,
        NewKeys newKeys,
        OldKeys oldKeys,
        RotationWork work,
        QuorumGate gate,
        Journal journal
    )
    {
        _state = state;
        _store = store;
        _keys = keys;
        _newKeys = newKeys;
        _oldKeys = oldKeys;
        _work = work;
        _gate = gate;
        _journal = journal;
    }

    public RotationStatus Status =>
        new(
            Epoch: _keys.CurrentEpoch,
            RecordsLeft: _store.Resealer.RemainingRecords,
            OldKeys: _keys.Count - 1,
            _oldKeys.KeptUntil,
            Lacking: [.. _oldKeys.ListUnconfirmed(_keys.CurrentEpoch)],
            WaitsForTokenEpoch: !_state.Kms.Servers.IsEmpty && _state.Kms.SealingEpoch < _state.Membership.Rotation?.MinTokenEpoch,
            Next: _state.Membership.Rotation is { Days: > 0 } rotation ? rotation.Begun.AddDays(rotation.Days) : null
        );

    /// <summary>Begins a new epoch. For admins, with the approvals that changes of the cluster need.</summary>
    /// <param name="endsLogins">Whether all logins end with the same commit, also the caller's.</param>
    /// <returns>The new epoch.</returns>
    public async ValueTask<Outcome<ulong>> RotateAsync(CallingInstance caller, CancellationToken cancel, bool endsLogins = false)
    {
        AuditSubject who = caller.Subject;
        ApprovedOperation kind = endsLogins ? ApprovedOperation.EndLogins : ApprovedOperation.RotateClusterKey;
        var operation = new NamedOperation(kind, _keys.Cluster.Value, Role.None);
        Outcome<ulong> done = await _gate.RunAsync(
            caller,
            Permission.RotateClusterKey,
            mandate => _store.Committer.TryAsync(mandate, view => ProposeEpoch(view, endsLogins), cancel),
            operation
        );
        string? detail = done.IsOk ? $"epoch {done.Value}{(endsLogins ? ", which ends all logins" : "")}" : null;
        _journal.LogManagement(caller, Events.AdvanceEpoch.Of(who, done.Rv, detail));
        return done;
    }

    /// <summary>
    /// Stores this HSM's new wrapping key after its root of trust has changed. The same commit begins a new epoch, so
    /// that the old wrapping key can't open the cluster key that is used from then on.
    /// </summary>
    public async ValueTask<Outcome> ReplaceWrappingKeyAsync(string hsm, ReadOnlyMemory<byte> key, CancellationToken cancel)
    {
        Outcome done = await _store.Committer.TryAsync(view => ProposeWrappingKey(view, hsm, key), cancel);
        if (done.IsOk)
        {
            await _journal.RecordAsync(AuditOperation.AdvanceEpoch, $"epoch {_keys.CurrentEpoch}, after a change of the root of trust");
        }

        return done;
    }

    private Proposal<Outcome> ProposeWrappingKey(ISealedView view, string hsm, ReadOnlyMemory<byte> key)
    {
        view.Version(MemberRecord.PathOf(hsm)); // Makes the commit depend on this record.
        Member? changed = _state.Membership.Members.GetValueOrDefault(hsm)?.WithWrappingKey(key);
        if (changed is null)
        {
            return Proposal.Refuse<Outcome>(Refusals.HsmUnknown);
        }

        Change member = Change.Put(MemberRecord.PathOf(hsm), MemberRecord.Write(changed));
        return Proposal.Write(Outcome.Ok, [member, .. _newKeys.BeginEpoch(view, isOrdered: true, changed)]);
    }

    /// <summary>Lets the HSMs rotate the key at an interval. For admins, with the approvals that changes of the cluster need.</summary>
    /// <param name="days">The interval; 0: never.</param>
    public async ValueTask<Outcome> ScheduleAsync(CallingInstance caller, ulong days, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        Outcome done = await _gate.RunAsync(
            caller,
            Permission.RotateClusterKey,
            mandate => _store.Committer.TryAsync(mandate, _ => ProposeSchedule(days), cancel),
            new NamedOperation(ApprovedOperation.ScheduleClusterRotation, days.ToString(CultureInfo.InvariantCulture), Role.None)
        );
        string detail = days == 0 ? "cluster-key-rotation=never" : $"cluster-key-rotation={days}d";
        _journal.LogManagement(caller, Events.ChangeSetting.Of(who, done.Rv, detail));
        return done;
    }

    /// <inheritdoc cref="RotationWork.RunDueStepsAsync"/>
    public Task FollowAsync(CancellationToken cancel) => _work.RunDueStepsAsync(cancel);

    private Proposal<Outcome> ProposeSchedule(ulong days)
    {
        if (days > MaxDays)
        {
            return Proposal.Refuse<Outcome>(Refusals.RotationDays);
        }

        return Proposal.Write(Outcome.Ok, _newKeys.SetSchedule((int)days));
    }

    private Proposal<Outcome<ulong>> ProposeEpoch(ISealedView view, bool endsLogins)
    {
        ulong epoch = _keys.CurrentEpoch + 1;
        Change[] cutoff = endsLogins ? [LoginCutoff.Put(epoch)] : [];
        return Proposal.Write<Outcome<ulong>>(epoch, [.. _newKeys.BeginEpoch(view, isOrdered: true), .. cutoff]);
    }
}
