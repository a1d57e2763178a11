using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.KeyLifecycle;

/// <summary>Shares keys with other users. Unsharing acts at once, as each use reads the current version.</summary>
internal sealed class KeySharing(KeyRing ring, UserTable users, Committer committer)
{
    /// <summary>Shares a key. A trusted key also needs the admins' approval, which is asked first, because it may take days.</summary>
    public async ValueTask<Outcome> ShareAsync(CallingInstance caller, ObjectHandle handle, string name, CancellationToken cancel)
    {
        Mandate? byAdmins = null;
        Outcome<HsmObject> preview = ApplyChange(caller, handle, name, Share, view: null);
        if (preview.IsOk && ring.NeedsAdminsToShare(preview.Value) && users.Find(preview.Value.SharedWith[^1]) is { } user)
        {
            Outcome<Mandate> approved = await ring.AdmitTrustedShareAsync(preview.Value, user.Name, caller, cancel);
            if (!approved.IsOk)
            {
                return approved.Cause;
            }

            byAdmins = approved.Value;
        }

        return await ChangeAsync(caller, handle, name, Share, UseApproval, cancel);

        // The key, or its public half, may have become trusted since the preview.
        Outcome<Change[]> UseApproval(ISealedView view, HsmObject item)
        {
            view.Version(ClusterSettings.Path);
            view.DependOnAll(ObjectRecord.Prefix);
            if (byAdmins is null)
            {
                return ring.NeedsAdminsToShare(item) ? Refusals.QuorumNeeded : Array.Empty<Change>();
            }

            return byAdmins.FindRefusal(view) is { } refusal ? refusal : byAdmins.UseUp(view);
        }
    }

    public ValueTask<Outcome> UnshareAsync(CallingInstance caller, ObjectHandle handle, string name, CancellationToken cancel) =>
        ChangeAsync(caller, handle, name, Unshare, (_, _) => Array.Empty<Change>(), cancel);

    public Outcome<KeyInfo> Describe(CallingInstance caller, ObjectHandle handle)
    {
        Outcome<HsmObject> described = ring.FindForKeyInfo(handle, caller);
        if (!described.IsOk)
        {
            return described.Cause;
        }

        // A key's record may still have the id of a deleted user; it is ignored.
        HsmObject key = described.Value;
        string[] shared = [.. key.SharedWith.Select(users.Find).OfType<UserRecord>().Select(user => user.Name).Order(StringComparer.Ordinal)];
        string owner = users.Find(key.Owner)?.Name ?? "";
        return new KeyInfo(owner, shared, key.HighestQuorum, key.UseQuorum) { Created = key.Created, UnusedFor = ring.TimeSinceLastUse(key) };
    }

    /// <summary>Returns the crypto-users with these names, each only once.</summary>
    public Outcome<UserRecord[]> FindShareUsers(IReadOnlyList<string> names, UserId owner)
    {
        var shareUsers = new List<UserRecord>(names.Count);
        foreach (string name in names)
        {
            if (users.FindByRawName(Role.CryptoUser, name) is not { } user)
            {
                return Refusals.ShareUserUnknown;
            }

            if (user.Id == owner)
            {
                return Refusals.SharedWithOwner;
            }

            if (!shareUsers.Exists(other => other.Id == user.Id))
            {
                shareUsers.Add(user);
            }
        }

        return shareUsers.Count <= ObjectRecord.MaxShares ? shareUsers.ToArray() : Refusals.TooManyShares;
    }

    private async ValueTask<Outcome> ChangeAsync(
        CallingInstance caller,
        ObjectHandle handle,
        string name,
        Func<HsmObject, UserRecord, Outcome<HsmObject>> change,
        Func<ISealedView, HsmObject, Outcome<Change[]>> useAdminsApproval,
        CancellationToken cancel
    )
    {
        // Take the approvals once, before the commit, which may retry. They stay enough: a key's quorum never changes.
        Outcome<HsmObject> preview = ApplyChange(caller, handle, name, change, view: null);
        Outcome<Mandate> permitted = preview.IsOk ? ring.AdmitChange(preview.Value, caller) : preview.Cause;
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        Outcome done = await committer.TryAsync(
            permitted.Value,
            view =>
            {
                Outcome<HsmObject> changed = ApplyChange(caller, handle, name, change, view);
                Outcome<Change[]> used = changed.IsOk ? useAdminsApproval(view, changed.Value) : changed.Cause;
                return used.IsOk
                    ? Proposal.Write(Outcome.Ok, [Change.Put(ObjectRecord.PathOf(handle), ObjectRecord.Write(changed.Value)), .. used.Value])
                    : Proposal.Refuse(used.WithoutValue());
            },
            cancel
        );
        permitted.Value.End(done.Cause);
        return done;
    }

    private Outcome<HsmObject> ApplyChange(
        CallingInstance caller,
        ObjectHandle handle,
        string name,
        Func<HsmObject, UserRecord, Outcome<HsmObject>> change,
        ISealedView? view
    )
    {
        Outcome<HsmObject> item = ring.FindForSharing(handle, caller);
        if (!item.IsOk)
        {
            return item;
        }

        if (users.FindByRawName(Role.CryptoUser, name) is not { } user)
        {
            return Refusals.ShareUserUnknown;
        }

        // Makes the change depend on the user's record, so that the user can't be deleted at the same time.
        view?.Version(user.Path);
        UserId[] withoutDeletedUsers = [.. item.Value.SharedWith.Where(other => users.Find(other) is not null)];
        return change(item.Value with { SharedWith = withoutDeletedUsers }, user);
    }

    private static Outcome<HsmObject> Share(HsmObject item, UserRecord user)
    {
        if (user.Id == item.Owner)
        {
            return Refusals.SharedWithOwner;
        }

        if (item.SharedWith.Contains(user.Id))
        {
            return Refusals.AlreadyShared;
        }

        return item.SharedWith.Length >= ObjectRecord.MaxShares ? Refusals.TooManyShares : item with { SharedWith = [.. item.SharedWith, user.Id] };
    }

    private static Outcome<HsmObject> Unshare(HsmObject item, UserRecord user)
    {
        if (!item.SharedWith.Contains(user.Id))
        {
            return Refusals.NotShared;
        }

        UserId[] others = [.. item.SharedWith.Where(other => other != user.Id)];
        int approversLeft = item.SharedWith.Length; // the user leaves (-1), and the owner also approves (+1)
        return approversLeft < item.HighestQuorum ? Refusals.QuorumNeedsUser : item with { SharedWith = others };
    }
}
