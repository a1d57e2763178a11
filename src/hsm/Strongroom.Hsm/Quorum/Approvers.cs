using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Quorum;

/// <summary>Checks that enough approvers remain after a change.</summary>
internal static class Approvers
{
    /// <summary>Counts the admins who have registered a key. The change then depends on the record of every admin.</summary>
    public static int CountAmongAdmins(UserTable users, ISealedView view, UserId without = default)
    {
        int count = 0;
        foreach (UserRecord user in users.All)
        {
            if (user.Role == Role.Admin && user.Id != without)
            {
                view.Version(user.Path);
                count += user.Approves ? 1 : 0;
            }
        }

        return count;
    }

    /// <summary>Whether enough approvers remain for the highest quorum without this admin's approval key.</summary>
    public static bool AreEnoughWithout(UserRecord admin, ClusterView state, ISealedView view)
    {
        view.Version(QuorumRecord.Path); // makes the change depend on the quorum settings
        int needed = state.Quorum.Highest;
        bool affectsQuorum = admin is { Approves: true, Role: Role.Admin } && needed >= 2; // 1 means no quorum
        return !affectsQuorum || CountAmongAdmins(state.Users, view, without: admin.Id) >= needed;
    }

    /// <summary>Returns the approvers who share their key with another person. Users of the same name are one person.</summary>
    public static IEnumerable<UserRecord> WithSharedKeys(IEnumerable<UserRecord> users) =>
        users
            .Where(user => user.Approves)
            .GroupBy(user => SignerKey.IdentityOf(user.TokenKey))
            .Where(sameKey => sameKey.DistinctBy(user => user.Name).Count() > 1)
            .SelectMany(sameKey => sameKey);

    /// <summary>Whether the changed user's approval key is also another user's. Makes the commit depend on all users.</summary>
    public static bool WouldShareKey(UserRecord changed, UserTable users, ISealedView view)
    {
        view.DependOnAll(UserRecord.Prefix);
        return WithSharedKeys(users.All.Where(user => user.Id != changed.Id).Append(changed)).Any(user => user.Id == changed.Id);
    }

    /// <summary>Counts the users who can approve operations with a key: its owner, and the users with whom it is shared.</summary>
    public static int CountForKey(HsmObject key, UserTable users) => 1 + key.SharedWith.Count(user => users.Find(user) is not null);

    /// <summary>Whether deleting this user would leave any shared key with too few approvers.</summary>
    public static bool IsNeededByAnyKey(UserRecord user, ClusterView state)
    {
        Template everything = Template.Decode([]).Value;
        Span<ObjectHandle> handles = stackalloc ObjectHandle[256];
        ObjectHandle after = ObjectHandle.None;
        if (state.Objects.IndexOf(new Viewer(Viewer.Kind.Shared, user.Id)) is not { } index)
        {
            return false;
        }

        int count;
        do
        {
            count = index.ReadCandidates(everything, after, handles);
            foreach (ObjectHandle handle in handles[..count])
            {
                if (state.Objects.TryGet(handle, out HsmObject? key) && key.HighestQuorum >= 2 && CountForKey(key, state.Users) <= key.HighestQuorum)
                {
                    return true;
                }

                after = handle;
            }
        } while (count == handles.Length); // A full batch may be followed by more.
        return false;
    }
}
