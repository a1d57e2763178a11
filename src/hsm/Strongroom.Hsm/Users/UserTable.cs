using System.Collections.Concurrent;

namespace Strongroom.Hsm.Users;

/// <summary>The cluster's users in memory. Changed only by the thread that applies commits, read by every thread.</summary>
internal sealed class UserTable
{
    private readonly ConcurrentDictionary<string, UserRecord> _byPath = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<UserId, UserRecord> _byId = new();

    /// <summary>Whether the cluster is in development mode, which also takes PINs as SoftHSM does. Set before the first request.</summary>
    public bool TakesShortPins { get; set; }

    public int MinPasswordLength => TakesShortPins ? 4 : UserNames.MinPasswordLength;

    public int Count => _byPath.Count;

    public IEnumerable<UserRecord> All => _byPath.Values;

    public UserRecord? Find(Role role, string name) => _byPath.GetValueOrDefault(UserRecord.PathOf(role, name));

    public UserRecord? Find(UserId id) => _byId.GetValueOrDefault(id);

    /// <summary>Finds a user by a name that may be in upper case or not valid.</summary>
    public UserRecord? FindByRawName(Role role, string name) => UserNames.Normalize(name) is { IsOk: true } normal ? Find(role, normal.Value) : null;

    /// <summary>Returns the present record of a user, or null if the user was deleted.</summary>
    public UserRecord? FindCurrent(UserRecord earlier) => Find(earlier.Role, earlier.Name) is { } current && current.Id == earlier.Id ? current : null;

    /// <summary>Returns the user's name for the audit log. Null if there is no such user, because the typed text may be a password.</summary>
    public string? NameForAudit(string name, Role role) => FindByRawName(role, name)?.Name;

    /// <summary>Returns the role of a login. Auditors log in like admins, because PKCS#11 has no type of user for them.</summary>
    public Role RoleOfLogin(Role asked, string name) =>
        asked == Role.Admin && Find(Role.Admin, name) is null && Find(Role.Auditor, name) is not null ? Role.Auditor : asked;

    /// <summary>Whether the first admin has set a password.</summary>
    public bool IsActive => _byPath.Values.Any(user => user.Role == Role.Admin);

    /// <summary>Splits NAME:PASSWORD. In development mode, a PIN without a colon is the default user's password.</summary>
    public Outcome<(string Name, ReadOnlyMemory<byte> Password)> SplitPin(ReadOnlyMemory<byte> pin, Role role) =>
        TakesShortPins && !pin.Span.Contains((byte)':')
            ? (role == Role.Admin ? UserNames.FirstAdmin : Files.DevelopmentCluster.User, pin)
            : UserNames.SplitPin(pin);

    public void Put(UserRecord user)
    {
        _byPath[user.Path] = user;
        _byId[user.Id] = user;
    }

    public void Remove(string path)
    {
        // Activation moves a user to another path within one commit, so the id may already belong to the new record.
        if (_byPath.TryRemove(path, out UserRecord? user))
        {
            _byId.TryRemove(KeyValuePair.Create(user.Id, user));
        }
    }
}
