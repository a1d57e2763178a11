using System.Globalization;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Sessions;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>
/// Replaces the identity of a KMS server, and then the KMS's metadata key. Admins enrol the next identity, or the server does so under a
/// schedule that they have approved. The server confirms that identity when it has stored it, so an interruption never locks it out. The
/// confirmation withdraws the old identity and starts a new epoch, whose key the old identity can't get.
/// </summary>
public sealed class KmsRotationRequests
{
    private const int MaxDays = 3650;

    private readonly ClusterView _state;
    private readonly Committer _committer;
    private readonly Logins _logins;
    private readonly Journal _journal;
    private readonly Enrolments _enrolments;
    private readonly KeyTokenRing _ring;
    private readonly TokenEpochs _epochs;
    private readonly PassedTime _passedTime;

    internal KmsRotationRequests(
        ClusterView state,
        Committer committer,
        Logins logins,
        Journal journal,
        QuorumGate gate,
        KeyTokenRing ring,
        TokenEpochs epochs,
        PassedTime passed
    )
    {
        _state = state;
        _committer = committer;
        _logins = logins;
        _journal = journal;
        _enrolments = new Enrolments(gate, journal);
        _ring = ring;
        _epochs = epochs;
        _passedTime = passed;
    }

    /// <summary>The state of the rotation, for this HSM itself.</summary>
    public MetadataRotation Current => _state.Kms.Rotation;

    /// <summary>Returns the state of the rotation. For admins.</summary>
    public Outcome<MetadataRotation> Read(CallingInstance caller) =>
        Permissions.Check(_logins.Current(caller), Permission.ListKmsServers) is { IsOk: false } refusal ? refusal.Cause : Current;

    /// <summary>Enrols the next identity of a server. For admins.</summary>
    public ValueTask<Outcome> BeginAsync(CallingInstance caller, string name, InstanceKey next, CancellationToken cancel) =>
        _enrolments.ChangeAsync(
            caller,
            Events.RotateKmsKey,
            name,
            Refusals.KmsServerName,
            OperationTexts.Target(name, next.ToArray()),
            mandate => _committer.TryAsync(mandate, view => ProposeRotation(view, name, next), cancel),
            next
        );

    private Proposal<Outcome> ProposeRotation(ISealedView view, string name, InstanceKey next) =>
        FindServer(view, name) is { } server ? ProposeNextIdentity(server, next) : Proposal.Refuse<Outcome>(Refusals.KmsServerUnknown);

    /// <summary>Sets the interval at which servers replace their identities; 0 days: never. For admins.</summary>
    public ValueTask<Outcome> ScheduleAsync(CallingInstance caller, ulong days, CancellationToken cancel)
    {
        string target = days.ToString(CultureInfo.InvariantCulture);
        string detail = days == 0 ? "never" : $"every {target} days";
        return _enrolments.ChangeAsync(caller, Events.ScheduleKmsRotation, target, Refusals.KmsRotationDays, detail, mandate =>
            _committer.TryAsync(mandate, Propose, cancel)
        );

        Proposal<Outcome> Propose(ISealedView view)
        {
            if (days > MaxDays)
            {
                return Proposal.Refuse<Outcome>(Refusals.KmsRotationDays);
            }

            DependOnRotation(view);
            return Current.Days == (int)days
                ? Proposal.Refuse(Outcome.Ok) // succeeds without writing
                : Proposal.Write(Outcome.Ok, Put(Current with { Days = (int)days, Scheduled = _passedTime.Look().Wall }));
        }
    }

    /// <summary>Stores the epoch whose key now encrypts a server's records, and tells it what to rotate next.</summary>
    public async ValueTask<Outcome<RotationOrders>> ReportEpochAsync(CallingInstance caller, ulong reached, CancellationToken cancel)
    {
        Outcome done = _ring.AdmitKmsServer(caller);

        // The server's epoch can be ahead of the cluster's, if admins have accepted an older store.
        reached = Math.Min(reached, _state.Kms.SealingEpoch);
        if (done.IsOk && reached > Math.Max(1, Current.Reached))
        {
            done = await ChangeAsServerAsync(caller, Events.UseMetadataKey, $"epoch {reached}", _ => ProposeReached(), cancel);
        }

        // Read this before MetadataEpoch, so that the reply's MetadataEpoch is never older than storedEpoch.
        ulong storedEpoch = Current.Reached;
        if (!done.IsOk)
        {
            return done.Cause;
        }

        if (caller.Server is not { } server)
        {
            return Refusals.NotAKmsServer;
        }

        return new RotationOrders(
            _state.Kms.MetadataEpoch,
            storedEpoch,
            _state.Kms.Epochs.Keys.DefaultIfEmpty().Min(),
            server.NextKey,
            IsNewIdentityDue(server)
        );

        Proposal<Outcome> ProposeReached() => Proposal.Write(Outcome.Ok, Put(Current with { Reached = Math.Max(reached, Current.Reached) }));
    }

    /// <summary>Enrols a server's next identity if one is due, or confirms it if the caller already uses it.</summary>
    public async ValueTask<Outcome> ReplaceIdentityAsync(CallingInstance caller, InstanceKey next, CancellationToken cancel)
    {
        if (next != caller.Instance)
        {
            return await ChangeAsServerAsync(caller, Events.RotateKmsKey, "by schedule", EnrolIfDue, cancel);
        }

        Outcome done = await ChangeAsServerAsync(caller, Events.ReplaceKmsIdentity, detail: null, Confirm, cancel);
        if (done.IsOk)
        {
            await _epochs.RunDueStepsAsync(cancel);
        }

        return done;

        Proposal<Outcome> EnrolIfDue(EnrolledKmsServer server)
        {
            if (IsNewIdentityDue(server))
            {
                return ProposeNextIdentity(server, next);
            }

            Outcome result = server.NextKey == next ? Outcome.Ok : Refusals.KmsRotationNotDue; // A repetition succeeds.
            return Proposal.Refuse(result);
        }

        Proposal<Outcome> Confirm(EnrolledKmsServer server)
        {
            if (server.NextKey != next) // already confirmed, so nothing is written
            {
                return Proposal.Refuse(Outcome.Ok);
            }

            EnrolledKmsServer confirmed = server with { Key = next, NextKey = null };
            return Proposal.Write(Outcome.Ok, Put(confirmed), Put(Current with { Wanted = _state.Kms.NewestEpoch + 1 }));
        }
    }

    private static Change Put(MetadataRotation rotation) => Change.Put(KmsRecords.PathOfRotation, KmsRecords.Write(rotation));

    private static Change Put(EnrolledKmsServer server) => Change.Put(KmsRecords.PathOfServer(server.Name), KmsRecords.Write(server));

    private bool IsNewIdentityDue(EnrolledKmsServer server)
    {
        if (Current is not { Days: > 0 } rotation)
        {
            return false;
        }

        var intervalStart = server.Rotated ?? rotation.Scheduled;
        return _passedTime.Look().Since(intervalStart) >= TimeSpan.FromDays(rotation.Days);
    }

    // Stores a server's next identity key. Refuses an enrolled key, unless it already is this server's next key.
    private Proposal<Outcome> ProposeNextIdentity(EnrolledKmsServer server, InstanceKey next) =>
        server.NextKey != next && _state.Kms.FindServerByKey(next) is not null
            ? Proposal.Refuse<Outcome>(Refusals.KmsServerThere)
            : Proposal.Write(Outcome.Ok, Put(server with { NextKey = next, Rotated = _passedTime.Look().Wall }));

    private EnrolledKmsServer? FindServer(ISealedView view, string name) =>
        view.Version(KmsRecords.PathOfServer(name)) is null ? null : _state.Kms.Servers.GetValueOrDefault(name);

    // Makes the commit depend on the rotation record and on the next epoch's record. A change of the rotation may order
    // that epoch, so it must not share a commit with the epoch's creation.
    private void DependOnRotation(ISealedView view)
    {
        view.Version(KmsRecords.PathOfRotation);
        view.Version(KmsRecords.PathOfEpoch(_state.Kms.NewestEpoch + 1));
    }

    // Commits and logs a change for the calling KMS server. The commit checks that the server is still enrolled.
    private async ValueTask<Outcome> ChangeAsServerAsync(
        CallingInstance caller,
        DetailEvent kind,
        string? detail,
        Func<EnrolledKmsServer, Proposal<Outcome>> change,
        CancellationToken cancel
    )
    {
        Outcome admitted = _ring.AdmitKmsServer(caller);
        Outcome done = admitted.IsOk ? await _committer.TryAsync(Propose, cancel) : admitted;
        _journal.LogManagement(caller, kind, detail, done.Rv);
        return done;

        Proposal<Outcome> Propose(ISealedView view)
        {
            DependOnRotation(view);

            // FindServer makes the commit depend on the server's record.
            return _state.Kms.FindServerByKey(caller.Instance) is { } server && FindServer(view, server.Name) is not null
                ? change(server)
                : Proposal.Refuse<Outcome>(Refusals.NotAKmsServer);
        }
    }
}
