using Strongroom.Crypto;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>
/// The authorisation code with objects that tests define freely, including shares and flags. There is one caller for each relation to an
/// object.
/// </summary>
internal sealed class PolicyWorld : IDisposable
{
    private readonly ClusterKeys _keys = new(new StoreClusterId(TestHsm.ClusterName));
    private readonly LiveKeys _live = new(64);
    private readonly SealedKeys _sealed;
    private readonly ClusterView _state;
    private readonly UserTable _users;
    private readonly TokenObjects _objects;
    private readonly Dictionary<string, CallingInstance> _callers = [];
    private ulong _handles;

    public PolicyWorld()
    {
        _keys.Add(1, SecretBuffer.Random(ClusterKeys.KeyLength));
        _sealed = new SealedKeys(_keys);
        _state = new ClusterView(new Clock(TimeProvider.System, BootClock));
        (_users, _objects) = (_state.Users, _state.Objects);
        Logins = new Logins(_state, new Clock(TimeProvider.System, BootClock), _live.Forget, _ => AfterLoginEnded?.Invoke());
        Tokens = new QuorumTokens(TestHsm.ClusterName, TestHsm.HsmName, Logins, BootClock);

        // This world has no store and no requests. Looking for one reads only the state and the clock.
        Gate = new QuorumGate(
            _state,
            Logins,
            Tokens,
            new(TestHsm.ClusterName, _state, committer: null!, journal: null!, new Clock(TimeProvider.System, BootClock))
        );
        Wrapping = new TrustedWrapping(() => Settings, _objects, _sealed);
        Ring = new KeyRing(_objects, Logins, Gate, Wrapping, _sealed, _live);
        _callers["nobody"] = new CallingInstance(default, new Budget());
        AddUser("admin", 1, Role.Admin);
        AddUser("appliance", 2, Role.ApplianceUser);
        AddUser("owner", 3, Role.CryptoUser);
        AddUser("shared", 4, Role.CryptoUser);
        AddUser("other", 5, Role.CryptoUser);
        AddUser("unactivated", 6, Role.UnactivatedAdmin);
        AddUser("admin2", 7, Role.Admin);
    }

    public TestBootClock BootClock { get; } = new TestClock().Boot;

    /// <summary>The cluster's settings, which an admin can change.</summary>
    public ClusterSettings Settings
    {
        get => _state.Settings;
        set => _state.Settings = value;
    }

    /// <summary>How many approvals the admins' services need.</summary>
    public QuorumSettings Quorum
    {
        get => _state.Quorum;
        set => _state.Quorum = value;
    }

    /// <summary>Runs when a request finds that its login has ended, before that request continues.</summary>
    public Action? AfterLoginEnded { get; set; }

    public KeyRing Ring { get; }

    public TrustedWrapping Wrapping { get; }

    public QuorumGate Gate { get; }

    public QuorumTokens Tokens { get; }

    public Logins Logins { get; }

    public CallingInstance this[string caller] => _callers[caller];

    /// <summary>A key of "owner", shared with "shared".</summary>
    public HsmObject AddKey(ObjectClass objectClass, ObjectFlags flags, params RawAttribute[] attributes)
    {
        KeyMaterial material =
            objectClass == ObjectClass.SecretKey ? new SecretKey(KeyType.Aes, SecretBuffer.Random(32))
            : objectClass == ObjectClass.PrivateKey ? Mechanisms.TestKeys.P256.Private
            : Mechanisms.TestKeys.P256.Public;
        var handle = new ObjectHandle(++_handles);
        var item = new HsmObject
        {
            Handle = handle,
            Class = objectClass,
            KeyType = material.Type,
            Flags = flags,
            Owner = new UserId(3),
            SharedWith = [new UserId(4)],
            Attributes = AttributeBlob.Pack(attributes.ToDictionary(attribute => attribute.Type, attribute => attribute.Value)),
            Sealed = _sealed.Seal(handle, material),
        };
        _objects.Put(item);
        return item;
    }

    /// <summary>A key with the value of another secret key, and no other link to it.</summary>
    public HsmObject AddSameValue(HsmObject original, KeyType type, ObjectFlags flags)
    {
        using var opened = (SecretKey)_sealed.Open(original);
        using var material = new SecretKey(type, SecretBuffer.CopyOf(opened.Value));
        var handle = new ObjectHandle(++_handles);
        return Put(original with { Handle = handle, KeyType = type, Flags = flags, Sealed = _sealed.Seal(handle, material) });
    }

    public HsmObject AddCertificate(ObjectFlags flags)
    {
        var item = new HsmObject
        {
            Handle = new ObjectHandle(++_handles),
            Class = ObjectClass.Certificate,
            KeyType = null,
            Flags = flags,
            Owner = new UserId(3),
            Attributes = AttributeBlob.Read([]),
        };
        _objects.Put(item);
        return item;
    }

    /// <summary>Replaces an object by a changed version of it.</summary>
    public HsmObject Put(HsmObject item)
    {
        _objects.Put(item);
        return item;
    }

    /// <summary>Destroys an object as the module does when the store reports its deletion.</summary>
    public void Destroy(HsmObject item)
    {
        _objects.Remove(item.Handle);
        _live.Forget(item.Handle);
    }

    /// <summary>Changes a user as the module does when the store reports the change.</summary>
    public void Change(string name, Func<UserRecord, UserRecord> change) => _users.Put(change(_users.Find(_callers[name].Login!.User)!));

    /// <summary>Number of keys in the cache.</summary>
    public int LiveKeys => _live.Count;

    public void Dispose()
    {
        _live.Dispose();
        _sealed.Dispose();
        _keys.Dispose();
    }

    private void AddUser(string name, ulong id, Role role)
    {
        _users.Put(new UserRecord(new UserId(id), name, role, default, id));
        var caller = new CallingInstance(default, new Budget());
        Logins.TryLogIn(caller, new Login(new UserId(id), name, role, id, default));
        _callers[name] = caller;
    }
}
