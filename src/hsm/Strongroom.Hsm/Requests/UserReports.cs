using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Requests;

/// <summary>Tells admins when a crypto-user has logged in, and which keys it may use.</summary>
public sealed class UserReports
{
    private const int KeysPerPage = 1024;
    private const int MaxLabelLength = 128;

    private readonly ClusterView _state;
    private readonly Logins _logins;
    private readonly TimeProvider _time;

    internal UserReports(ClusterView state, Logins logins, TimeProvider time)
    {
        _state = state;
        _logins = logins;
        _time = time;
    }

    /// <param name="after">None, or the last handle of the previous page.</param>
    public Outcome<UserDetails> Describe(CallingInstance caller, string name, ObjectHandle after)
    {
        if (Permissions.Check(_logins.Current(caller), Permission.ListAllObjects) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        Outcome<string> normal = UserNames.Normalize(name);
        if (!normal.IsOk || _state.Users.Find(Role.CryptoUser, normal.Value) is not { } user)
        {
            return Refusals.UserUnknown;
        }

        // These are the indexes in which the user's own searches find secret and private keys.
        List<ObjectHandle> handles = [.. Next(new(Viewer.Kind.Owner, user.Id), after), .. Next(new(Viewer.Kind.Shared, user.Id), after)];
        handles.Sort();
        var keys = new List<UserKey>();
        int read = 0;
        while (read < handles.Count && keys.Count < KeysPerPage)
        {
            if (_state.Objects.TryGet(handles[read++], out HsmObject? item))
            {
                keys.Add(Show(item));
            }
        }

        return new UserDetails(
            user.LastLogin > DateTimeOffset.UnixEpoch ? user.LastLogin : null,
            FormerPassword.Of(user, _state, _time.GetUtcNow())?.Until,
            _state.Objects.OwnedBy(user.Id),
            keys,
            More: read < handles.Count
        );
    }

    // Returns one key more than a page has, if there are enough.
    private List<ObjectHandle> Next(Viewer viewer, ObjectHandle after)
    {
        var found = new List<ObjectHandle>();
        ObjectIndex? index = _state.Objects.IndexOf(viewer);
        var candidates = new ObjectHandle[KeysPerPage];
        Template everything = Template.Decode([]).Value;
        while (found.Count <= KeysPerPage && index?.Next(everything, after, candidates) is int count and > 0)
        {
            found.AddRange(candidates.Take(count).Where(handle => _state.Objects.TryGet(handle, out HsmObject? item) && item.IsKey));
            after = candidates[count - 1];
        }

        return found;
    }

    // A key's record may still have the id of a deleted user.
    private UserKey Show(HsmObject key)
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
