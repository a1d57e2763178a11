using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.KeyLifecycle;

/// <summary>
/// Stores token objects in the store, and session objects in their instance. A repeated request does not repeat the creation, change or
/// destruction of a token object, even at another HSM.
/// </summary>
internal sealed class ObjectKeeper(
    TokenObjects objects,
    RecentCreations recent,
    HandleSource handles,
    KeyRing ring,
    Logins logins,
    Committer committer,
    LiveKeys live,
    Clock clock,
    Func<ClusterSettings> settings,
    TrustApproval trust
)
{
    private const int MaxHandleAttempts = 8;

    /// <summary>Creates an object with a handle. It is called again with another handle if the first one is in use.</summary>
    public delegate HsmObject Build(ObjectHandle handle);

    public ObjectHandle NewSessionHandle() => handles.ForSession();

    /// <summary>Finds the result of a request that was already carried out or cancelled.</summary>
    public bool TryGetEarlierResult(CallingInstance caller, CreationNumber creation, out RecentCreations.Result result)
    {
        var creationId = new CreationId(caller.Instance, creation);
        return recent.TryGet(creationId, out result) || caller.Cancelled.TryGet(creationId, out result);
    }

    /// <summary>Stores one object, or both objects of a key pair.</summary>
    /// <param name="shares">Users with whom the objects are shared. All of them must exist when the objects are stored.</param>
    /// <param name="isUnique">See <see cref="KeyTerms.IsUnique"/>. It applies to the last object.</param>
    /// <param name="cancel">Stops waiting. The objects may exist after this.</param>
    public async ValueTask<Outcome<RecentCreations.Result>> AddAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        (bool Token, Build Build)[] parts,
        UserRecord[] shares,
        bool isUnique,
        CancellationToken cancel
    )
    {
        var creationId = new CreationId(caller.Instance, creation);
        if (parts.Any(part => part.Token) && !session.IsReadWrite)
        {
            return Refusals.SessionReadOnly;
        }

        if (logins.Current(caller) is not { } login)
        {
            return Refusals.NotLoggedIn;
        }

        var result = default(RecentCreations.Result);
        var tokenItems = new List<HsmObject>(parts.Length);
        var sessionItems = new List<HsmObject>(parts.Length);
        for (int part = 0; part < parts.Length; part++)
        {
            ObjectHandle handle = parts[part].Token ? FindUnusedHandle(creationId, part) : handles.ForSession();
            HsmObject item = parts[part].Build(handle) with
            {
                Creation = creationId,
                CreationPart = part,
                Created = clock.Wall,
                Session = parts[part].Token ? default : session,
            };
            List<HsmObject> destination = parts[part].Token ? tokenItems : sessionItems;
            destination.Add(item);
            result = result.With(part, handle);
        }

        // Reserve room for the session objects before the commit, so that a refusal never leaves half of a key pair.
        if (!caller.Objects.TryReserve(sessionItems.Count))
        {
            return Refusals.TooManyObjects;
        }

        int unusedRoom = sessionItems.Count;
        try
        {
            if (tokenItems.Count > 0)
            {
                Outcome<RecentCreations.Result> committed = await StoreAsync(caller, creationId, tokenItems, login, shares, isUnique, cancel);
                if (!committed.IsOk || !committed.Value.IsNew)
                {
                    return committed; // refused, or an earlier attempt has already created the objects
                }
            }

            unusedRoom = 0; // The session objects take all the reserved room.
            sessionItems.ForEach(caller.Objects.AddReserved);
            return result with { IsNew = true };
        }
        finally
        {
            caller.Objects.Release(unusedRoom);
        }
    }

    /// <summary>Stops a request from storing token objects. Returns what it has already created, if anything.</summary>
    public async ValueTask<Outcome<RecentCreations.Result>> CancelAsync(CallingInstance caller, CreationNumber creation, CancellationToken cancel)
    {
        if (Permissions.Check(logins.Current(caller), Permission.MakeObjects) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        if (!TryGetEarlierResult(caller, creation, out _))
        {
            var id = new CreationId(caller.Instance, creation);
            caller.Cancelled.Add(id, part: 0, ObjectHandle.None, age: TimeSpan.Zero, clock.Now.SinceBoot);
        }

        // Writes nothing, but waits for a commit that has already begun and may contain the creation.
        return await committer.TryAsync<RecentCreations.Result>(
            view =>
            {
                view.DependOnAll(ObjectRecord.Prefix);
                return AnswerWithoutWrite(TryGetEarlierResult(caller, creation, out RecentCreations.Result made) ? made : default);
            },
            cancel
        );
    }

    /// <summary>Destroys an object that the caller owns. A repeated request succeeds without a second write.</summary>
    public async ValueTask<Outcome> DestroyAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        ObjectHandle handle,
        CancellationToken cancel
    )
    {
        var creationId = new CreationId(caller.Instance, creation);
        if (IsAlreadyDone(creationId, handle))
        {
            return Outcome.Ok;
        }

        if (handle.IsSession)
        {
            return DestroySessionObject(caller, handle);
        }

        if (logins.Current(caller) is not { } login)
        {
            return Refusals.NotLoggedIn;
        }

        // Take the approvals before the commit, because the committer may run its callback several times.
        Mandate? approved = null;
        if (CheckDestruction(caller, session, handle) is { IsOk: true, Value: var target } && NeedsApprovalsToDestroy(target))
        {
            Outcome<Mandate> permitted = ring.AdmitChange(target, caller);
            if (!permitted.IsOk)
            {
                return permitted.Cause == Refusals.QuorumNeeded ? Refusals.QuorumNeededToDestroy : permitted.Cause;
            }

            approved = permitted.Value;
        }

        Outcome done = await committer.TryAsync(
            view =>
            {
                if (IsAlreadyDone(creationId, handle))
                {
                    return Proposal.Refuse(Outcome.Ok);
                }

                if (!IsLoginValid(view, login))
                {
                    return Proposal.Refuse<Outcome>(Refusals.LoginEnded);
                }

                DependOnOtherHalf(view, handle);
                Outcome<HsmObject> item = CheckDestruction(caller, session, handle);
                if (!item.IsOk)
                {
                    return Proposal.Refuse(item.WithoutValue());
                }

                Cause? RefuseApproval() => approved is null ? Refusals.QuorumNeededToDestroy : approved.FindRefusal(view);
                if (NeedsApprovalsToDestroy(item.Value) && RefuseApproval() is { } refusal)
                {
                    return Proposal.Refuse<Outcome>(refusal);
                }

                return Proposal.Write(Outcome.Ok, Change.Delete(ObjectRecord.PathOf(handle)), RecordAsDone(creationId, handle));
            },
            cancel
        );
        approved?.End(done.Cause);
        return done;
    }

    /// <summary>Changes an object. When the change is committed, the rules are checked again for the object's current version.</summary>
    /// <param name="creation">The request's number; null if the client sends none. It lets HSMs recognise a repeated
    /// request. Otherwise a stalled HSM could apply the change a second time, and overwrite a later change.</param>
    /// <param name="cancel">Stops waiting. The object may be changed after this.</param>
    public async ValueTask<Outcome> ChangeAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber? creation,
        ObjectHandle handle,
        Template template,
        CancellationToken cancel
    )
    {
        if (handle.IsSession)
        {
            Outcome<HsmObject> changed = ApplyChange(caller, session, handle, template);
            if (!changed.IsOk)
            {
                return changed.Cause;
            }

            return caller.Objects.TryPut(changed.Value) ? Outcome.Ok : Refusals.TooManyObjects;
        }

        CreationId? creationId = creation is { } given ? new CreationId(caller.Instance, given) : null;
        if (IsAlreadyDone(creationId, handle))
        {
            return Outcome.Ok;
        }

        // Take the approvals once, before the commit, which may retry. They stay enough: a key's quorum never changes.
        Outcome<HsmObject> preview = ApplyChange(caller, session, handle, template);
        if (!preview.IsOk)
        {
            return preview.Cause;
        }

        bool isAdmin = logins.Current(caller)?.Role == Role.Admin;
        Outcome<Mandate> permitted = isAdmin ? await trust.AdmitAsync(caller, preview.Value) : ring.AdmitChange(preview.Value, caller);
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        Outcome done = await committer.TryAsync(
            view =>
            {
                if (IsAlreadyDone(creationId, handle))
                {
                    return Proposal.Refuse(Outcome.Ok);
                }

                if (permitted.Value.FindRefusal(view) is { } refusal)
                {
                    return Proposal.Refuse<Outcome>(refusal);
                }

                DependOnOtherHalf(view, handle);
                Outcome<HsmObject> changed = ApplyChange(caller, session, handle, template);
                if (!changed.IsOk)
                {
                    return Proposal.Refuse(changed.WithoutValue());
                }

                Change[] changes = [Change.Put(ObjectRecord.PathOf(handle), ObjectRecord.Write(changed.Value)), .. permitted.Value.UseUp(view)];
                return Proposal.Write(Outcome.Ok, creationId is { } id ? [.. changes, RecordAsDone(id, handle)] : changes);
            },
            cancel
        );
        permitted.Value.End(done.Cause);
        return done;
    }

    // A public key must not become trusted while its private half is disabled or destroyed. No index leads from a
    // private key to its public keys, so a change of an RSA key depends on all objects.
    private void DependOnOtherHalf(ISealedView view, ObjectHandle handle)
    {
        view.Version(ClusterSettings.Path);
        if (settings().WrapWithTrusted && objects.Find(handle) is { KeyType: KeyType.Rsa })
        {
            view.DependOnAll(ObjectRecord.Prefix);
        }
    }

    private bool NeedsApprovalsToDestroy(HsmObject item) => settings().NamedApprovals && item.NeedsApprovals;

    // Whether an earlier attempt of this change or destruction took effect.
    private bool IsAlreadyDone(CreationId? creationId, ObjectHandle handle) =>
        creationId is { } id && recent.TryGet(id, out RecentCreations.Result done) && done.First == handle;

    private Change RecordAsDone(CreationId creationId, ObjectHandle handle)
    {
        var done = new DoneRequest(creationId, handle, clock.Wall);
        return Change.Put(done.Path, done.Write());
    }

    private Outcome<HsmObject> CheckDestruction(CallingInstance caller, SessionId session, ObjectHandle handle)
    {
        Outcome<HsmObject> item = ring.FindOwned(handle, caller, Permission.DestroyObjects);
        if (!item.IsOk)
        {
            return item;
        }

        if (item.Value.Has(ObjectFlags.Token) && !session.IsReadWrite)
        {
            return Refusals.SessionReadOnly;
        }

        return item.Value.Has(ObjectFlags.Destroyable) ? ring.CheckDestruction(item.Value) : Refusals.NotDestroyable;
    }

    private Outcome<HsmObject> ApplyChange(CallingInstance caller, SessionId session, ObjectHandle handle, Template template)
    {
        bool isAdmin = logins.Current(caller)?.Role == Role.Admin;
        Outcome<HsmObject> item = isAdmin ? ring.FindForTrusting(handle, caller) : ring.FindOwned(handle, caller, Permission.SetAttributes);
        if (!item.IsOk)
        {
            return item;
        }

        if (item.Value.Has(ObjectFlags.Token) && !session.IsReadWrite)
        {
            return Refusals.SessionReadOnly;
        }

        return isAdmin
            ? Alteration.SetByAdmin(item.Value, template).Then(changed => ring.CheckTrustChange(item.Value, changed))
            : Alteration.Set(item.Value, template).Then(changed => ring.CheckChange(item.Value, changed));
    }

    // Derives a handle from the request. The handle is free, or belongs to an earlier attempt of the same request.
    private ObjectHandle FindUnusedHandle(CreationId creationId, int part)
    {
        for (int attempt = 0; attempt < MaxHandleAttempts; attempt++)
        {
            ObjectHandle handle = handles.ForToken(creationId, part, attempt);
            if (!objects.TryGet(handle, out HsmObject? other) || other.Creation == creationId)
            {
                return handle;
            }
        }

        throw new InvalidOperationException("Eight random handles in a row were already in use. This can't happen by chance.");
    }

    private async ValueTask<Outcome<RecentCreations.Result>> StoreAsync(
        CallingInstance caller,
        CreationId creationId,
        List<HsmObject> items,
        Login login,
        UserRecord[] shares,
        bool isUnique,
        CancellationToken cancel
    )
    {
        Change[] changes = [.. items.Select(ObjectRecord.Prepare)];
        RecentCreations.Result result = default;
        foreach (HsmObject item in items)
        {
            result = result.With(item.CreationPart, item.Handle);
        }

        return await committer.TryAsync<RecentCreations.Result>(Propose, cancel);

        Proposal<Outcome<RecentCreations.Result>> Propose(ISealedView view)
        {
            // If a repeated request arrived while the first one was in progress, the result is found here.
            if (recent.TryGet(creationId, out RecentCreations.Result earlier))
            {
                return AnswerWithoutWrite(earlier);
            }

            // `recent` forgets a request after ten minutes. But each object stores the id of the request that made it.
            if (items.TrueForAll(item => objects.Find(item.Handle)?.Creation == creationId))
            {
                return AnswerWithoutWrite(result);
            }

            if (items.Exists(item => objects.TryGet(item.Handle, out _)))
            {
                return AnswerWithoutWrite(Refusals.CommitUnknown); // another object has taken the handle meanwhile
            }

            if (caller.Cancelled.TryGet(creationId, out earlier) && earlier.IsCancelled)
            {
                return AnswerWithoutWrite(Refusals.CreationCancelled);
            }

            if (isUnique)
            {
                view.DependOnAll(ObjectRecord.Prefix);
                if (objects.HasKeyWithSameLabel(items[^1]))
                {
                    return AnswerWithoutWrite(Refusals.LabelInUse);
                }
            }

            bool isLoggedIn = IsLoginValid(view, login);
            bool isShareUserDeleted = Array.Exists(shares, user => view.Version(user.Path) is null);
            if (isShareUserDeleted)
            {
                return AnswerWithoutWrite(Refusals.ShareUserUnknown);
            }

            return isLoggedIn
                ? Proposal.Write<Outcome<RecentCreations.Result>>(result with { IsNew = true }, changes)
                : AnswerWithoutWrite(Refusals.LoginEnded);
        }
    }

    private static Proposal<Outcome<RecentCreations.Result>> AnswerWithoutWrite(Outcome<RecentCreations.Result> answer) => Proposal.Refuse(answer);

    // Also makes the commit depend on the user's record. So it notices a concurrent deletion or end of the login.
    private bool IsLoginValid(ISealedView view, Login login)
    {
        view.Version(UserRecord.PathOf(login.Role, login.Name));
        return logins.IsValid(login);
    }

    private Outcome DestroySessionObject(CallingInstance caller, ObjectHandle handle)
    {
        // The session matters only for token objects, which need a read/write session.
        Outcome<HsmObject> item = CheckDestruction(caller, session: default, handle);
        if (item.IsOk)
        {
            caller.Objects.Remove(handle);
            live.Forget(handle);
        }

        return item.WithoutValue();
    }
}
