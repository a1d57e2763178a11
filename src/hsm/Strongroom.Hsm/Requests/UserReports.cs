using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Requests;

/// <summary>Tells admins when a crypto-user has logged in, and which keys it may use.</summary>
public sealed class UserReports
{
    private const int KeysPerPage = 1024;
    private const int MaxLabelLength = 128;
    private const int MaxNamesakes = 16;

    private readonly ClusterView _state;
    private readonly Logins _logins;
    private readonly TimeProvider _time;

    internal UserReports(ClusterView state, Logins logins, TimeProvider time)
    {
        _state = state;
        _logins = logins;
        _time = time;
    }

    /// <summary>For admins: a crypto-user's last login, and a page of keys owned by or shared with it.</summary>
    /// <param name="after">None, or the last handle of the previous page.</param>
    /// <param name="newOwner">A crypto-user who would get the user's objects; or empty.</param>
    public Outcome<UserDetails> Describe(CallingInstance caller, string name, ObjectHandle after, string newOwner = "")
    {
        if (Permissions.Check(_logins.Current(caller), Permission.ListAllObjects) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        if (FindCryptoUser(name) is not { } user)
        {
            return Refusals.UserUnknown;
        }

        UserRecord? heir = FindCryptoUser(newOwner);
        if (newOwner is not "" && (heir is null || heir.Id == user.Id))
        {
            return Refusals.NewOwnerUnknown;
        }

        // These are the indexes in which the user's own searches find secret and private keys.
        List<ObjectHandle> handles = ReadNextKeys(new Viewer(Viewer.Kind.Owner, user.Id), after);
        handles.AddRange(ReadNextKeys(new Viewer(Viewer.Kind.Shared, user.Id), after));
        handles.Sort();
        var keys = new List<UserKey>();
        int examined = 0;
        while (examined < handles.Count && keys.Count < KeysPerPage)
        {
            if (_state.Objects.TryGet(handles[examined++], out HsmObject? item))
            {
                keys.Add(ToUserKey(item));
            }
        }

        return new UserDetails(
            user.LastLogin > DateTimeOffset.UnixEpoch ? user.LastLogin : null,
            FormerPassword.FindValid(user, _state, _time.GetUtcNow())?.Until,
            _state.Objects.CountOwnedBy(user.Id),
            keys,
            More: examined < handles.Count
        )
        {
            Namesakes = heir is null ? [] : FindNamesakes(user, heir),
        };
    }

    private static IEnumerable<(ObjectClass, AttributeType, string)> LabelAndIdOf(HsmObject item) =>
        from type in new[] { AttributeType.Label, AttributeType.Id }
        let value = Convert.ToHexString(item.Attributes.Get(type))
        where value is not ""
        select (item.Class, type, value);

    private UserRecord? FindCryptoUser(string name) => _state.Users.FindByRawName(Role.CryptoUser, name);

    // Returns the user's objects that have the same label or id as an object owned by or shared with the heir.
    // Once the heir owns them, the heir's programs could find the wrong object, because a search prefers own objects.
    private UserKey[] FindNamesakes(UserRecord user, UserRecord heir)
    {
        var sharedWithHeir = _state
            .Objects.Handles.Select(_state.Objects.Find)
            .OfType<HsmObject>()
            .Where(item => item.Owner != user.Id && item.SharedWith.Contains(heir.Id));
        var namesOfHeir = ObjectsOf(heir).Concat(sharedWithHeir).SelectMany(LabelAndIdOf).ToHashSet();
        return [.. ObjectsOf(user).Where(item => LabelAndIdOf(item).Any(namesOfHeir.Contains)).Take(MaxNamesakes).Select(ToUserKey)];
    }

    private IEnumerable<HsmObject> ObjectsOf(UserRecord user) => _state.Objects.HandlesOf(user.Id).Select(_state.Objects.Find).OfType<HsmObject>();

    // Returns a viewer's next keys. Reads more than one page of them, so that the caller can tell whether more follow.
    private List<ObjectHandle> ReadNextKeys(Viewer viewer, ObjectHandle after)
    {
        var found = new List<ObjectHandle>();
        ObjectIndex? index = _state.Objects.IndexOf(viewer);
        var candidates = new ObjectHandle[KeysPerPage];
        Template everything = Template.Decode([]).Value;
        while (index is not null && found.Count <= KeysPerPage)
        {
            int count = index.ReadCandidates(everything, after, candidates);
            if (count == 0)
            {
                break;
            }

            found.AddRange(candidates.Take(count).Where(handle => _state.Objects.Find(handle) is { IsKey: true }));
            after = candidates[count - 1];
        }

        return found;
    }

    // Summarizes a key. A deleted owner is shown as "". Shares with deleted users are not counted.
    private UserKey ToUserKey(HsmObject key)
    {
        ReadOnlySpan<byte> label = key.Attributes.Get(AttributeType.Label);
        return new UserKey(
            key.Handle,
            label[..Math.Min(label.Length, MaxLabelLength)].ToArray(),
            _state.Users.Find(key.Owner)?.Name ?? "",
            key.SharedWith.Count(other => _state.Users.Find(other) is not null)
        );
    }
}
