using System.Collections.Concurrent;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Mechanisms;

namespace Strongroom.Hsm.Sessions;

/// <summary>An instance's login, sessions, session objects and operations, shared by its connections.</summary>
public sealed class CallingInstance
{
    private const int NotGranted = 0;
    private const int ForAnyUse = 1;
    private const int ForSingleCall = 2;

    // Written by login and logout, which hold LoginGate. Read by every request.
    private volatile Login? _login;
    private int _contextGrant;
    private volatile string _address = "";
    private volatile CachedSubject? _cachedSubject; // if two threads create it at the same time, the only effect is an additional line in the log
    private long _mustBeDurable;

    internal CallingInstance(InstanceKey instance, Budget budget)
    {
        Instance = instance;
        Budget = budget;
        Replies = new KeptReplies(budget.KeptOutput, SessionLimits.RepliesPerInstance, SessionLimits.RepliesPerInstance);
        Objects = new SessionObjects(budget.Objects);
    }

    public InstanceKey Instance { get; }

    /// <summary>Allows one login, logout or change of login at a time.</summary>
    internal SemaphoreSlim LoginGate { get; } = new(1, 1);

    internal ConcurrentDictionary<SessionId, Session> Sessions { get; } = new();

    internal SessionObjects Objects { get; }

    internal Challenges Challenges { get; } = new();

    internal PageEnds PageEnds { get; } = new();

    internal Budget Budget { get; }

    /// <summary>The creations that the client has cancelled before they stored anything.</summary>
    internal RecentCreations Cancelled { get; } = new(RecentCreations.Kept, SessionLimits.CancelledCreations);

    /// <summary>The replies to requests that belong to no session.</summary>
    internal KeptReplies Replies { get; }

    /// <summary>Number of connections of this instance. Changed by <see cref="Instances"/>, guarded by its lock.</summary>
    public int Connections { get; internal set; }

    /// <summary>Whether the instance has session objects or open operations. Its client can't restore these after the HSM has dropped it.</summary>
    public bool HasStateToLose => !Objects.IsEmpty || Sessions.Any(session => session.Value.HasOperations);

    /// <summary>When the last connection ended, by the boot clock. Only valid while there is no connection.</summary>
    internal TimeSpan LeftAt { get; set; }

    /// <summary>The login of the instance. Use <see cref="Logins.Current"/> to check whether it is still valid.</summary>
    internal Login? Login
    {
        get => _login;
        set => _login = value;
    }

    /// <summary>The enrolled KMS server to which the instance belongs; null if there was none at its last request for key tokens.</summary>
    internal EnrolledKmsServer? Server { get; set; }

    /// <summary>The last login, if it ended without a logout. Null after the next login.</summary>
    internal EndedLogin? Ended
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Replaces the login if it is still <paramref name="before"/>. Null means logged out.</summary>
    internal bool TryReplaceLogin(Login? before, Login? after) => ReferenceEquals(Interlocked.CompareExchange(ref _login, after, before), before);

    /// <summary>The address of the instance's newest connection, for the audit log.</summary>
    internal string Address
    {
        get => _address;
        set => _address = _address == value ? _address : value; // Subject's cache compares it by reference
    }

    /// <summary>The acting user and the address, for the audit log.</summary>
    public AuditSubject Subject
    {
        get
        {
            Login? login = _login;
            string address = _address;
            EnrolledKmsServer? server = Server;
            if (
                _cachedSubject is { } cached
                && ReferenceEquals(cached.Login, login)
                && ReferenceEquals(cached.Address, address)
                && ReferenceEquals(cached.Server, server)
            )
            {
                return cached.Subject;
            }

            string name = login?.Name ?? server?.Name ?? "";
            Role role = login?.Role ?? (server is null ? Role.None : Role.KmsServer);
            var created = new CachedSubject(login, address, server, new AuditSubject(name, role, Instance, address));
            _cachedSubject = created;
            return created.Subject;
        }
    }

    /// <summary>The position up to which the audit log must be durable before this instance gets another reply.</summary>
    internal long MustBeDurable => Volatile.Read(ref _mustBeDurable);

    /// <summary>Raises <see cref="MustBeDurable"/> to this position in the audit log, but never lowers it.</summary>
    internal void RaiseMustBeDurable(long ordinal)
    {
        long current = MustBeDurable;
        while (current < ordinal && Interlocked.CompareExchange(ref _mustBeDurable, ordinal, current) != current)
        {
            current = MustBeDurable;
        }
    }

    /// <summary>Permits one use of a CKA_ALWAYS_AUTHENTICATE key, after a login that named no operation.</summary>
    /// <param name="ofAnyKind">False permits only a single call, such as C_UnwrapKey. True also permits an operation with
    /// C_…Init.</param>
    internal void GrantContextLogin(bool ofAnyKind) => Volatile.Write(ref _contextGrant, ofAnyKind ? ForAnyUse : ForSingleCall);

    /// <summary>Consumes a context-specific login: the session's if it has one, else the instance's.</summary>
    internal bool TakeContextLogin(SessionId session, Use use, ObjectHandle key)
    {
        if (Sessions.TryGetValue(session, out Session? open) && open.ContextLogins.TryTake(use, key))
        {
            return true;
        }

        // A single call accepts either kind of the instance's login. An operation with C_…Init accepts only ForAnyUse.
        bool isSingleCall = use is Use.Wrap or Use.Unwrap or Use.Derive or Use.Encapsulate or Use.Decapsulate;
        return isSingleCall
            ? Interlocked.Exchange(ref _contextGrant, NotGranted) != NotGranted
            : Interlocked.CompareExchange(ref _contextGrant, NotGranted, ForAnyUse) == ForAnyUse;
    }

    internal void EndContextLogin() => Volatile.Write(ref _contextGrant, NotGranted);

    private sealed record CachedSubject(Login? Login, string Address, EnrolledKmsServer? Server, AuditSubject Subject);

    public override string ToString() => Instance.ToString()[..16];
}
