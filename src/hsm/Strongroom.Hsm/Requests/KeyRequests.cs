using Strongroom.Hsm.Audit;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Operations;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Requests;

/// <summary>Generates, wraps, shares and attests keys. <see cref="CryptoRequests"/> encrypts and signs with them.</summary>
public sealed class KeyRequests
{
    private readonly ModuleOptions _options;
    private readonly ClusterMode _mode;
    private readonly UserTable _users;
    private readonly Journal _journal;
    private readonly AuditedCreations _creations;
    private readonly SessionTable _sessions;
    private readonly KeySharing _sharing;
    private readonly KeyMaker _maker;
    private readonly KeyStatements _statements;
    private readonly KeyOperations _operations;

    internal KeyRequests(
        ModuleOptions options,
        ClusterMode mode,
        ClusterView state,
        Journal journal,
        AuditedCreations creations,
        SessionTable sessions,
        KeySharing sharing,
        KeyMaker maker,
        KeyStatements statements,
        KeyOperations operations
    )
    {
        _options = options;
        _mode = mode;
        _users = state.Users;
        _journal = journal;
        _creations = creations;
        _sessions = sessions;
        _sharing = sharing;
        _maker = maker;
        _statements = statements;
        _operations = operations;
    }

    /// <summary>C_GenerateKey. By default, only the owner can use the key, without approvals.</summary>
    public ValueTask<Outcome<ObjectHandle>> GenerateAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall mechanism,
        RawAttribute[] template,
        CancellationToken cancel,
        KeyTerms? terms = null
    ) =>
        _creations.MakeAsync(caller, session, Events.GenerateKey, mechanism.Number, ObjectHandle.None, () =>
            _maker.GenerateAsync(caller, session, creation, mechanism, template, terms ?? KeyTerms.None, cancel)
        );

    /// <summary>C_GenerateKeyPair. By default, only the owner can use the private key, without approvals.</summary>
    public async ValueTask<Outcome<KeyPairHandles>> GeneratePairAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall mechanism,
        RawAttribute[] publicTemplate,
        RawAttribute[] privateTemplate,
        CancellationToken cancel,
        KeyTerms? terms = null
    )
    {
        AuditSubject who = caller.Subject;
        Outcome<KeyPairHandles> made = await _creations.RunAsync(caller, session, () =>
            _maker.GeneratePairAsync(caller, session, creation, mechanism, publicTemplate, privateTemplate, terms ?? KeyTerms.None, cancel)
        );
        KeyPairHandles pair = made.IsOk ? made.Value : default;
        var generated = Events.GenerateKeyPair.Of(who, made.Rv, session, mechanism.Number, pair.Private, pair.Public);
        _creations.Events.LogCreation(caller, generated, pair.Private, pair.Public);
        return made;
    }

    public Outcome<WrappedKey> Wrap(CallingInstance caller, SessionId session, in MechanismCall mechanism, ObjectHandle wrappingKey, ObjectHandle key)
    {
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        return open.IsOk ? _operations.Wrap(caller, session, mechanism, wrappingKey, key) : open.Cause;
    }

    /// <summary>C_UnwrapKey. By default, only the owner can use the key, without approvals.</summary>
    public ValueTask<Outcome<ObjectHandle>> UnwrapAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall mechanism,
        ObjectHandle unwrappingKey,
        ReadOnlyMemory<byte> wrapped,
        RawAttribute[] template,
        CancellationToken cancel,
        KeyTerms? terms = null
    ) =>
        _creations.MakeAsync(caller, session, Events.UnwrapKey, mechanism.Number, unwrappingKey, () =>
            _maker.UnwrapAsync(caller, session, creation, mechanism, unwrappingKey, wrapped, template, terms ?? KeyTerms.None, cancel)
        );

    public ValueTask<Outcome<ObjectHandle>> DeriveAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall mechanism,
        ObjectHandle baseKey,
        RawAttribute[] template,
        CancellationToken cancel
    ) =>
        _creations.MakeAsync(
            caller,
            session,
            Events.DeriveKey,
            mechanism.Number,
            baseKey,
            () => _maker.DeriveAsync(caller, session, creation, mechanism, baseKey, template, cancel),
            MechanismCatalog.Find(mechanism.Number, Use.Derive)?.OtherKeyOf(mechanism)
        );

    /// <summary>Derives a generic secret and returns its value, which the caller must clear. It is logged like a session key that is derived and read.</summary>
    public Outcome<byte[]> DeriveSecret(CallingInstance caller, SessionId session, MechanismCall mechanism, ObjectHandle baseKey, ulong length)
    {
        AuditSubject who = caller.Subject;
        ObjectHandle logHandle = ObjectHandle.None; // an unused handle that stands for the secret in the audit log
        Outcome<byte[]> secret = _creations.FindRefusal(caller, session) ?? _maker.DeriveSecret(caller, mechanism, baseKey, length, out logHandle);
        Log(Events.DeriveKey, baseKey);
        if (MechanismCatalog.Find(mechanism.Number, Use.Derive)?.OtherKeyOf(mechanism) is { } other)
        {
            Log(Events.DeriveKey, other);
        }

        if (secret.IsOk)
        {
            Log(Events.ReadSecretValue, ObjectHandle.None);
        }

        return secret;

        void Log(MechanismEvent kind, ObjectHandle source) =>
            _journal.LogManagement(caller, kind.Of(who, secret.Rv, session, mechanism.Number, secret.IsOk ? logHandle : ObjectHandle.None, source));
    }

    /// <summary>C_EncapsulateKey. Returns a new shared secret as a key, and its ciphertext for the peer.</summary>
    public async ValueTask<Outcome<Encapsulation>> EncapsulateAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall mechanism,
        ObjectHandle publicKey,
        RawAttribute[] template,
        CancellationToken cancel
    )
    {
        AuditSubject who = caller.Subject;
        Outcome<Encapsulation> made = await _creations.RunAsync(caller, session, () =>
            _maker.EncapsulateAsync(caller, session, creation, mechanism, publicKey, template, cancel)
        );
        ObjectHandle key = made.IsOk ? made.Value.Key : default;
        _creations.Events.LogCreation(caller, Events.EncapsulateKey.Of(who, made.Rv, session, mechanism.Number, publicKey, key), key);
        return made;
    }

    public ValueTask<Outcome<ObjectHandle>> DecapsulateAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall mechanism,
        ObjectHandle privateKey,
        ReadOnlyMemory<byte> ciphertext,
        RawAttribute[] template,
        CancellationToken cancel
    ) =>
        _creations.MakeAsync(caller, session, Events.DecapsulateKey, mechanism.Number, privateKey, () =>
            _maker.DecapsulateAsync(caller, session, creation, mechanism, privateKey, ciphertext, template, cancel)
        );

    /// <summary>Lets a crypto-user use a key. For the key's owner.</summary>
    public async ValueTask<Outcome> ShareAsync(CallingInstance caller, ObjectHandle key, string user, CancellationToken cancel) =>
        LogShare(caller, caller.Subject, Events.ShareKey, key, user, await _sharing.ShareAsync(caller, key, user, cancel));

    /// <summary>Ends a crypto-user's right to use a key. For the key's owner. The user's next request is refused, even in an open session.</summary>
    public async ValueTask<Outcome> UnshareAsync(CallingInstance caller, ObjectHandle key, string user, CancellationToken cancel) =>
        LogShare(caller, caller.Subject, Events.UnshareKey, key, user, await _sharing.UnshareAsync(caller, key, user, cancel));

    /// <summary>Returns who owns and who may use a key. For every user who can see the key.</summary>
    public Outcome<KeyInfo> GetInfo(CallingInstance caller, ObjectHandle key) => _sharing.Describe(caller, key);

    /// <summary>Returns a description of a key that the caller can see. It is JSON, to be signed.</summary>
    /// <param name="nonce">Chosen by the caller; may be empty.</param>
    public Outcome<byte[]> WriteStatement(CallingInstance caller, SessionId session, ObjectHandle handle, ReadOnlySpan<byte> nonce, string version)
    {
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        Outcome<byte[]> statement = open.IsOk
            ? _statements.Write(caller, handle, new KeyStatements.Setting(_options.Cluster, _options.Hsm, _mode, version, _options.Clock.GetUtcNow()), nonce)
            : open.Cause;
        _journal.LogManagement(caller, Events.AttestKey.Of(caller.Subject, statement.Rv, handle, session: session));
        return statement;
    }

    private Outcome LogShare(CallingInstance caller, AuditSubject who, KeyUserEvent kind, ObjectHandle key, string user, Outcome done)
    {
        _journal.LogManagement(caller, kind.Of(who, done.Rv, key, _users.NameForAudit(user, Role.CryptoUser), Role.CryptoUser));
        return done;
    }
}
