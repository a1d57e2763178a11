using System.Buffers;
using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Operations;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Requests;

/// <summary>Encrypts, signs, hashes and generates random bytes. Its methods never wait, because they are the most frequent requests.</summary>
public sealed class CryptoRequests
{
    private const int MaxRandom = 1 << 20;

    private readonly ClusterMode _mode;
    private readonly ClusterView _state;
    private readonly Journal _journal;
    private readonly SessionTable _sessions;
    private readonly Logins _logins;
    private readonly KeyOperations _operations;

    internal CryptoRequests(ClusterMode mode, ClusterView state, Journal journal, SessionTable sessions, Logins logins, KeyOperations operations)
    {
        _mode = mode;
        _state = state;
        _journal = journal;
        _sessions = sessions;
        _logins = logins;
        _operations = operations;
    }

    /// <summary>Returns the mechanisms that can be used in this cluster's mode and that no admin has turned off.</summary>
    public IReadOnlyList<MechanismDetail> GetMechanisms() =>
        [.. MechanismCatalog.All.Where(mechanism => _mode != ClusterMode.Fips || mechanism.Approval != FipsApproval.None).Select(Describe)];

    /// <summary>Checks whether an operation is allowed before it starts (C_SignInit and similar functions).</summary>
    public Outcome<Verdict> Prepare(CallingInstance caller, SessionId session, Use use, in MechanismCall mechanism, ObjectHandle key)
    {
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        return open.IsOk ? _operations.Prepare(caller, open.Value, use, mechanism, key) : open.Cause;
    }

    /// <summary>
    /// Whether an operation with this key computes for more than about 0.1 ms. The answer only decides on which thread the operation runs, so
    /// no permission is checked.
    /// </summary>
    public bool IsSlow(CallingInstance caller, ObjectHandle key) =>
        FindObject(caller, key) switch
        {
            { KeyType: KeyType.Rsa, Class: ObjectClass.PrivateKey } or { KeyType: KeyType.MlDsa } => true,
            { KeyType: KeyType.Ec } ec => !ec.Attributes.Get(AttributeType.EcParams).SequenceEqual(EcCurve.P256.Oid),
            { KeyType: KeyType.EcEdwards } ed => !RawCurve.Ed25519.IsNamedBy(ed.Attributes.Get(AttributeType.EcParams)),
            _ => false,
        };

    /// <summary>Whether each use of this key uses up a context-specific login or an approval. No permission is checked.</summary>
    public bool NeedsConsent(CallingInstance caller, ObjectHandle key) => FindObject(caller, key) is { NeedsConsent: true };

    /// <summary>Returns the key of an open operation, or <see cref="ObjectHandle.None"/>.</summary>
    public static ObjectHandle KeyOfOperation(CallingInstance caller, SessionId session, Use use) =>
        caller.Sessions.TryGetValue(session, out Session? open) ? open.KeyOf(use) : ObjectHandle.None;

    /// <summary>Runs a whole operation.</summary>
    /// <param name="key">None for a digest.</param>
    /// <param name="signature">The signature to verify; else empty.</param>
    /// <param name="output">Receives the result. Nothing is written if the operation is refused.</param>
    public Outcome<DrawnIv> Perform(
        CallingInstance caller,
        SessionId session,
        Use use,
        in MechanismCall mechanism,
        ObjectHandle key,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output,
        Guid? request = null
    )
    {
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        return open.IsOk ? _operations.Perform(caller, open.Value, use, mechanism, key, data, signature, output, request) : open.Cause;
    }

    /// <summary>Starts an operation in several parts. A session can have one open operation of each use.</summary>
    public Outcome<DrawnIv> Begin(CallingInstance caller, SessionId session, Use use, in MechanismCall mechanism, ObjectHandle key)
    {
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        return open.IsOk ? _operations.Begin(caller, open.Value, use, mechanism, key) : open.Cause;
    }

    /// <summary>Processes one part.</summary>
    /// <param name="key">For C_DigestKey the key whose value is the input; else None.</param>
    public Outcome Update(CallingInstance caller, SessionId session, Use use, ReadOnlySpan<byte> data, ObjectHandle key, IBufferWriter<byte> output)
    {
        Outcome<Session> open = RequireSession(caller, session, use);
        return open.IsOk ? _operations.Update(caller, open.Value, use, data, key, output) : open.WithoutValue();
    }

    public Outcome Finish(CallingInstance caller, SessionId session, Use use, ReadOnlySpan<byte> signature, IBufferWriter<byte> output) =>
        FinishPass(caller, session, use, signature, output).WithoutValue();

    /// <summary>Ends an operation in several parts, or its first pass over long input.</summary>
    /// <returns>Whether the client must send all input again. It then gets the output.</returns>
    public Outcome<bool> FinishPass(CallingInstance caller, SessionId session, Use use, ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
    {
        Outcome<Session> open = RequireSession(caller, session, use);
        return open.IsOk ? _operations.Finish(caller, open.Value, use, signature, output) : open.Cause;
    }

    /// <summary>Drops an operation in several parts. It succeeds even if no such operation is open.</summary>
    public Outcome Cancel(CallingInstance caller, SessionId session, Use use)
    {
        Outcome<Session> open = RequireSession(caller, session, use);
        if (open.IsOk)
        {
            open.Value.Drop(use);
        }

        return open.WithoutValue();
    }

    /// <summary>C_GenerateRandom.</summary>
    /// <param name="length">Number of bytes, at most 1 MiB.</param>
    public Outcome GenerateRandom(CallingInstance caller, int length, IBufferWriter<byte> output)
    {
        if (length is < 0 or > MaxRandom)
        {
            return Refusals.TooLong;
        }

        AuditSubject who = caller.Subject;
        Outcome permitted = Permissions.Check(_logins.Current(caller), Permission.DrawRandom);
        if (permitted.IsOk)
        {
            RandomSource.Fill(output.GetSpan(Math.Max(length, 1))[..length]);
            output.Advance(length);
        }

        _journal.LogRandom(who, AuditOperation.GenerateRandom, permitted.Rv);
        return permitted;
    }

    /// <summary>C_SeedRandom. The HSM adds the seed to its own random sources and never relies on it.</summary>
    public Outcome SeedRandom(CallingInstance caller, ReadOnlySpan<byte> seed)
    {
        AuditSubject who = caller.Subject;
        Outcome permitted = Permissions.Check(_logins.Current(caller), Permission.SeedRandom);
        _journal.LogRandom(who, AuditOperation.SeedRandom, permitted.Rv);
        if (permitted.IsOk)
        {
            RandomSource.AddSeed(seed);
        }

        return permitted;
    }

    private HsmObject? FindObject(CallingInstance caller, ObjectHandle key) => key.IsSession ? caller.Objects.Find(key) : _state.Objects.Find(key);

    // Returns a mechanism's details, without the decrypt and unwrap flags if PKCS#1 decryption is turned off for it.
    private MechanismDetail Describe(Mechanism mechanism)
    {
        MechanismDetail detail = mechanism.Detail;
        bool isOff = mechanism.IsPkcs1Decryption(Use.Decrypt) && !_state.Settings.Pkcs1Decryption;
        return isOff ? detail with { Flags = detail.Flags & ~(ulong)(MechanismFlags.Decrypt | MechanismFlags.Unwrap) } : detail;
    }

    private Outcome<Session> RequireSession(CallingInstance caller, SessionId session, Use use) =>
        UseRules.Of(use) is null ? Refusals.UseUnknown : _sessions.GetOrOpen(caller, session);
}
