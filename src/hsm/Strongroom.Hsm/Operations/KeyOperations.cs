using System.Buffers;
using System.Diagnostics;
using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Operations;

/// <summary>
/// Uses keys, in one part or in several, and wraps keys. Each operation gets its key from the authorisation point, runs its mechanism, and
/// is counted and logged once.
/// </summary>
internal sealed class KeyOperations(
    KeyRing ring,
    Logins logins,
    OracleGuard guard,
    FipsGuard fips,
    OperationCounters counters,
    Journal journal,
    ClusterMode mode
)
{
    private const string InParts = "in parts";

    /// <summary>Checks an operation before it starts. Only a refusal is logged, because nothing was used yet.</summary>
    public Outcome<Verdict> Prepare(CallingInstance caller, Session session, Use use, in MechanismCall call, ObjectHandle handle)
    {
        AuditSubject who = caller.Subject;
        session.ContextLogins.End(use);
        Outcome<Verdict> verdict = CheckCall(caller, use, call, handle);
        if (!verdict.IsOk)
        {
            journal.LogUseWithDigest(who, session.Id, use, call.Number, handle, verdict.Rv, digest: default);
        }

        return verdict;
    }

    private Outcome<Verdict> CheckCall(CallingInstance caller, Use use, in MechanismCall call, ObjectHandle handle)
    {
        if (MechanismCatalog.Find(call.Number, use) is not { } mechanism)
        {
            return Refusals.MechanismUnknown;
        }

        Outcome admitted = guard.Admit(mechanism, use, caller.Subject.User);
        if (!admitted.IsOk)
        {
            return admitted.Cause;
        }

        Outcome<KeyLease> lease = LeaseKey(caller, session: default, use, call.Number, handle, judgeOnly: true);
        if (!lease.IsOk)
        {
            return lease.Cause;
        }

        using KeyLease key = lease.Value;
        Outcome<OutputLength> length = mechanism.Check(use, call, key.HasMaterial ? key.Material : null, mode);
        if (!length.IsOk)
        {
            return length.Cause;
        }

        // If a key needs a login or approvals before each use, it must be checked each time.
        bool cacheable = !key.HasMaterial || !key.Object.NeedsConsent;
        return new Verdict(length.Value, mechanism.Multipart, mechanism.MayNeedInputTwice(use), cacheable, key.HasMaterial ? key.Object.Version : 0);
    }

    /// <summary>Runs an operation in one part.</summary>
    /// <param name="request">The request of another service that caused this operation, or null.</param>
    public Outcome<DrawnIv> Perform(
        CallingInstance caller,
        Session session,
        Use use,
        in MechanismCall call,
        ObjectHandle handle,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output,
        Guid? request = null
    )
    {
        long began = Stopwatch.GetTimestamp();
        AuditSubject who = caller.Subject;
        Mechanism? mechanism = MechanismCatalog.Find(call.Number, use);
        Outcome<DrawnIv> done = Refusals.MechanismUnknown;
        if (mechanism is not null)
        {
            done = session.IsOpen(use) ? Refusals.OperationOpen : PerformWith(mechanism, caller, session.Id, use, call, handle, data, signature, output);
        }

        counters.Count(use, mechanism?.Name, who.Role, done.Rv, began);
        journal.LogUse(who, session.Id, use, call.Number, handle, done.Rv, data, request);

        return done;
    }

    /// <summary>
    /// Starts a multi-part operation. Operations are normally counted and logged when they end. A cipher is logged at its
    /// start instead, because its first part already returns data. It is logged again only if a later part is refused.
    /// </summary>
    public Outcome<DrawnIv> Begin(CallingInstance caller, Session session, Use use, in MechanismCall call, ObjectHandle handle)
    {
        AuditSubject who = caller.Subject;
        Outcome<DrawnIv> begun = OpenInSession(caller, session, use, call, handle);
        if (!begun.IsOk || IsCipher(use))
        {
            string? detail = begun.IsOk ? InParts : null;
            journal.LogUseWithDigest(who, session.Id, use, call.Number, handle, begun.Rv, digest: default, detail);
        }

        return begun;
    }

    private Outcome<DrawnIv> OpenInSession(CallingInstance caller, Session session, Use use, in MechanismCall call, ObjectHandle handle)
    {
        if (MechanismCatalog.Find(call.Number, use) is not { } mechanism)
        {
            return Refusals.MechanismUnknown;
        }

        if (session.IsOpen(use))
        {
            return Refusals.OperationOpen;
        }

        HeldKey? heldKey = use == Use.Digest ? null : ring.Hold(handle, caller);
        OpenOperation? operation = null;
        try
        {
            Outcome<Operation> begun = StartMechanism(mechanism, caller, session.Id, use, call, handle);
            if (!begun.IsOk)
            {
                return begun.Cause;
            }

            DrawnIv iv = begun.Value.DrawnIv;
            bool logsDigest = journal.HasLog && Journal.SignsOrVerifies(use);
            DigestStream? auditDigest = logsDigest ? new DigestStream(DigestAlgorithm.Sha256) : null;
            operation = new OpenOperation(use, mechanism, begun.Value, logins.Current(caller), heldKey, auditDigest);
            Outcome opened = session.Open(operation); // the operation now owns heldKey
            return opened.IsOk ? iv : opened.Cause;
        }
        finally
        {
            if (operation is null)
            {
                heldKey?.Dispose();
            }
        }
    }

    private Outcome<Operation> StartMechanism(
        Mechanism mechanism,
        CallingInstance caller,
        SessionId session,
        Use use,
        in MechanismCall call,
        ObjectHandle handle
    )
    {
        Outcome<KeyLease> lease = LeaseKey(caller, session, use, call.Number, handle, judgeOnly: false);
        if (!lease.IsOk)
        {
            return lease.Cause;
        }

        using KeyLease key = lease.Value;
        Outcome<Operation> begun = mechanism.Begin(use, call, key.HasMaterial ? key.Material : null, mode);
        if (!begun.IsOk)
        {
            key.ReportResult(begun.Cause);
        }

        return begun;
    }

    /// <summary>Processes one part. With a handle, the part is the value of that key (C_DigestKey).</summary>
    public Outcome Update(CallingInstance caller, Session session, Use use, ReadOnlySpan<byte> data, ObjectHandle handle, IBufferWriter<byte> output) =>
        session.ProcessPart(use, last: false, new Part(caller, session.Id, data, handle), output, UpdateOrLog).WithoutValue();

    /// <summary>Ends an operation in several parts, or its first pass.</summary>
    /// <returns>Whether the caller must send all input again.</returns>
    public Outcome<bool> Finish(CallingInstance caller, Session session, Use use, ReadOnlySpan<byte> signature, IBufferWriter<byte> output) =>
        session.ProcessPart(use, last: true, new Part(caller, session.Id, signature, key: default), output, FinishAndLog);

    private Outcome FinishAndLog(OpenOperation operation, Part part, IBufferWriter<byte> output)
    {
        AuditSubject who = part.Caller.Subject;
        Outcome allowed = CheckMayContinue(operation, part.Caller);
        Outcome done = allowed.IsOk ? operation.Work.Finish(part.Data, output) : allowed;
        if (done.IsOk && operation.Work.NeedsSecondPass) // only the first pass has ended
        {
            return done;
        }

        counters.Count(operation.Use, operation.Mechanism.Name, who.Role, done.Rv);
        if (!done.IsOk || !IsCipher(operation.Use)) // a cipher was already logged when it began
        {
            LogEnd(operation, part.Session, who, done.Rv);
        }

        return done;
    }

    public Outcome<WrappedKey> Wrap(CallingInstance caller, SessionId session, in MechanismCall call, ObjectHandle wrappingKey, ObjectHandle handle)
    {
        long began = Stopwatch.GetTimestamp();
        AuditSubject who = caller.Subject;
        Mechanism? mechanism = MechanismCatalog.Find(call.Number, Use.Wrap);
        Outcome<WrappedKey> done = mechanism is null ? Refusals.MechanismUnknown : WrapWith(mechanism, caller, call, wrappingKey, handle);
        counters.Count(Use.Wrap, mechanism?.Name, who.Role, done.Rv, began);
        string? detail = done.IsOk ? WrapDetail.Describe(ring, caller, wrappingKey, handle) : null;
        journal.LogManagement(caller, Events.WrapKey.Of(who, done.Rv, session, call.Number, wrappingKey, handle, detail));
        return done;
    }

    private Outcome<DrawnIv> PerformWith(
        Mechanism mechanism,
        CallingInstance caller,
        SessionId session,
        Use use,
        in MechanismCall call,
        ObjectHandle handle,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    )
    {
        string user = caller.Subject.User;
        Outcome admitted = guard.Admit(mechanism, use, user);
        if (!admitted.IsOk)
        {
            return admitted.Cause;
        }

        Outcome<KeyLease> lease = LeaseKey(caller, session, use, call.Number, handle, judgeOnly: false);
        if (!lease.IsOk)
        {
            return lease.Cause;
        }

        using KeyLease key = lease.Value;
        Outcome<DrawnIv> done = fips.RefuseUnapproved(mechanism, use, call, key, data)
            ?? mechanism.Perform(use, call, key.HasMaterial ? key.Material : null, mode, data, signature, output);
        guard.CountIfFailed(mechanism, use, user, done.Rv);
        key.ReportResult(done.Cause);
        return done;
    }

    private Outcome<WrappedKey> WrapWith(Mechanism mechanism, CallingInstance caller, in MechanismCall call, ObjectHandle wrappingKey, ObjectHandle handle)
    {
        Outcome<KeyLease> wrapperLease = ring.UseWith(wrappingKey, Use.Wrap, caller, call);
        if (!wrapperLease.IsOk)
        {
            return wrapperLease.Cause;
        }

        using KeyLease wrapper = wrapperLease.Value;
        Outcome<KeyLease> keyLease = ring.LeaseForExport(handle, wrapper.Object, caller);
        if (!keyLease.IsOk)
        {
            wrapper.ReportResult(keyLease.Cause);
            return keyLease.Cause;
        }

        using KeyLease key = keyLease.Value;
        try
        {
            Outcome<WrappedKey> wrapped = mechanism.Wrap(call, wrapper.Material, key.Material, mode);
            wrapper.ReportResult(wrapped.Cause);
            key.ReportResult(wrapped.Cause);
            return wrapped;
        }
        catch (SecretArenaFullException)
        {
            wrapper.ReportResult(KeyRefusals.ArenaFull);
            key.ReportResult(KeyRefusals.ArenaFull);
            return KeyRefusals.ArenaFull;
        }
    }

    // Checks the caller's permission and leases the key. A digest needs no key, so it gets an empty lease.
    private Outcome<KeyLease> LeaseKey(CallingInstance caller, SessionId session, Use use, ulong mechanism, ObjectHandle handle, bool judgeOnly)
    {
        if (use != Use.Digest)
        {
            return ring.Use(handle, use, caller, mechanism, judgeOnly, session);
        }

        Outcome permitted = Permissions.Check(logins.Current(caller), Permission.Digest);
        return permitted.IsOk ? default(KeyLease) : permitted.Cause;
    }

    private Outcome Update(OpenOperation operation, Part part, IBufferWriter<byte> output)
    {
        if (CheckMayContinue(operation, part.Caller) is { IsOk: false } refusal)
        {
            return refusal;
        }

        if (part.Key == ObjectHandle.None)
        {
            operation.Data?.Update(part.Data);
            return operation.Work.Update(part.Data, output);
        }

        AuditSubject who = part.Caller.Subject;
        Outcome<KeyLease> lease = ring.Use(part.Key, Use.Digest, part.Caller, mechanism: null); // C_DigestKey
        Outcome digested = lease.WithoutValue();
        if (lease.IsOk)
        {
            using KeyLease key = lease.Value;
            digested = operation.Work.Update(key.Material);
            key.ReportResult(digested.Cause);
        }

        journal.LogUseWithDigest(who, part.Session, Use.Digest, operation.Mechanism.Number, part.Key, digested.Rv, default);
        return digested;
    }

    // An operation may continue only under the login that started it, and only while the caller may use the key.
    // So withdrawing a share ends the operation. Destroying the key does not end it.
    private Outcome CheckMayContinue(OpenOperation operation, CallingInstance caller)
    {
        if (operation.Login is not null && !Equals(logins.Current(caller), operation.Login))
        {
            return Refusals.LoginEnded;
        }

        return operation.Key is { } key ? ring.CheckStillUsable(key, operation.Use, caller, operation.Mechanism.Number) : Outcome.Ok;
    }

    private static bool IsCipher(Use use) => use is Use.Encrypt or Use.Decrypt;

    // Logs the result of an operation in parts, with the digest of its input if one was computed.
    private void LogEnd(OpenOperation operation, SessionId session, AuditSubject who, Rv result)
    {
        Span<byte> digest = stackalloc byte[AuditDigest.Size];
        operation.Data?.Finish(digest);
        ObjectHandle key = operation.Key?.Handle ?? ObjectHandle.None;
        journal.LogUseWithDigest(who, session, operation.Use, operation.Mechanism.Number, key, result, operation.Data is null ? default : digest);
    }

    // Processes a part. A refusal ends the operation, so it is counted and logged here.
    private Outcome UpdateOrLog(OpenOperation operation, Part part, IBufferWriter<byte> output)
    {
        AuditSubject who = part.Caller.Subject;
        Outcome outcome = Update(operation, part, output);
        if (!outcome.IsOk)
        {
            counters.Count(operation.Use, operation.Mechanism.Name, who.Role, outcome.Rv);
            LogEnd(operation, part.Session, who, outcome.Rv);
        }

        return outcome;
    }

    /// <param name="data">The input, or the signature to verify at the end.</param>
    private readonly ref struct Part(CallingInstance caller, SessionId session, ReadOnlySpan<byte> data, ObjectHandle key)
    {
        public CallingInstance Caller { get; } = caller;

        public SessionId Session { get; } = session;

        public ReadOnlySpan<byte> Data { get; } = data;

        public ObjectHandle Key { get; } = key;
    }
}
