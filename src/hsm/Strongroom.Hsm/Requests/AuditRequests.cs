using System.Text;
using Strongroom.Audit;
using Strongroom.Audit.Following;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Requests;

/// <summary>The HSM's audit log: events of the HSM itself, and reading the log. The other classes of requests log their own events.</summary>
public sealed class AuditRequests
{
    private static readonly TimeSpan MaxSearch = TimeSpan.FromSeconds(2);

    // Others can repeat a signed question that they have seen, but only for this long.
    private static readonly TimeSpan MaxReaderAge = TimeSpan.FromHours(6);
    private static readonly Cause ReaderTooOld = new(Rv.UserNotLoggedIn, "the login is more than 6 hours old");

    private readonly string _cluster;
    private readonly ClusterMode _mode;
    private readonly ClusterView _state;
    private readonly AuditLog? _log;
    private readonly Journal _journal;
    private readonly Logins _logins;
    private readonly Tickets _tickets;

    internal AuditRequests(string cluster, ClusterMode mode, ClusterView state, AuditLog? log, Journal journal, Logins logins, Tickets tickets)
    {
        _mode = mode;
        _cluster = cluster;
        _state = state;
        _log = log;
        _journal = journal;
        _logins = logins;
        _tickets = tickets;
    }

    /// <summary>
    /// Call this before sending any reply. It waits until the reply's events are written, which usually takes no time.
    /// It also waits for their fsync. For events that record the use of a key, it does so only in the mode Durable.
    /// </summary>
    /// <param name="caller">The instance that gets the reply. Null if there is none yet, or if only keys were used.</param>
    /// <exception cref="AuditFailedException">The log can't be written. The connection must end without the reply.</exception>
    public ValueTask SettleAsync(CallingInstance? caller) => _journal.SettleAsync(caller);

    /// <summary>Increases with each event that this thread logs and that must be fsynced before a reply is sent.</summary>
    public static int MarkOfThread => Journal.ManagedByThisThread;

    /// <summary>Logs an operation of the HSM's control socket. Completes when the event is durable.</summary>
    /// <param name="detail">Further details. They must not contain secrets.</param>
    public ValueTask RecordAsync(AuditOperation operation, string? detail) => _journal.RecordAsync(operation, detail);

    /// <summary>Logs an operation of the HSM's control socket that has failed. Completes when the event is durable.</summary>
    /// <inheritdoc cref="RecordAsync"/>
    public ValueTask RecordFailureAsync(AuditOperation operation, string? detail) => _journal.RecordAsync(operation, detail, Rv.FunctionFailed);

    /// <summary>Logs a wrong password that was checked while the log was not open.</summary>
    public ValueTask RecordWrongPasswordAsync(string detail) => _journal.RecordAsync(AuditOperation.Login, detail, Rv.PinIncorrect);

    /// <summary>Lists what can be read of this HSM's audit log. For admins. Each listing is itself logged.</summary>
    /// <param name="after">0, or the last segment of the previous page.</param>
    public async ValueTask<Outcome<AuditListing>> ListAsync(CallingInstance caller, uint after, CancellationToken cancel)
    {
        Outcome permitted = CheckReadPermission(caller);
        _journal.LogManagement(caller, Events.AuditRead.Of(caller.Subject, permitted.Rv));
        return permitted.IsOk ? await _log!.ListAsync(after, cancel) : permitted.Cause;
    }

    /// <summary>Lists the former HSMs and when each left, at the latest. Their logs can't be read. For admins.</summary>
    public Outcome<(string Hsm, DateTimeOffset Left)[]> ListFormerHsms(CallingInstance caller)
    {
        Outcome permitted = CheckReadPermission(caller);
        if (!permitted.IsOk)
        {
            _journal.LogManagement(caller, Events.AuditRead.Of(caller.Subject, permitted.Rv));
            return permitted.Cause;
        }

        return ListDepartures();
    }

    /// <summary>Lists the former HSMs and when they left, without a permission check. For the control socket.</summary>
    public (string Hsm, DateTimeOffset Left)[] ListDepartures() => FormerHsms.Of(_state, _cluster);

    /// <summary>Reads a part of an audit log segment. For admins.</summary>
    /// <param name="offset">Offset in the file, in bytes.</param>
    public Outcome<AuditPart> Read(CallingInstance caller, uint segment, bool compressed, long offset)
    {
        Outcome permitted = CheckReadPermission(caller);
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        return _log!.Read(segment, compressed, offset) is { } part ? part : Refusals.AuditSegmentGone;
    }

    /// <summary>Checks that an admin or auditor may query audit logs that the servers keep outside this HSM.</summary>
    /// <param name="ticket">The ticket of the instance's login, at any HSM.</param>
    /// <param name="signature">The instance's signature of the question. A ticket is not secret, so it proves nothing.</param>
    /// <param name="answer">The digest to log. Empty if there is no answer yet.</param>
    public async ValueTask<Outcome> PermitReadingAsync(
        InstanceKey instance,
        ReadOnlyMemory<byte> ticket,
        string question,
        ReadOnlyMemory<byte> signature,
        ReadOnlyMemory<byte> answer
    )
    {
        Outcome<Login> accepted = _tickets.Accept(instance, ticket.Span);
        if (!accepted.IsOk)
        {
            return accepted.Cause;
        }

        if (!Ed25519.Verify(instance.ToArray(), Encoding.UTF8.GetBytes($"strongroom reading v1\n{question}"), signature.Span))
        {
            return Refusals.BadInstanceProof;
        }

        Login login = accepted.Value;
        if (_logins.AgeOf(login) > MaxReaderAge)
        {
            return ReaderTooOld;
        }

        Outcome permitted = _logins.WhyNotResumed(login) ?? Permissions.Check(login, Permission.ReadAudit);
        bool isLoggedLater = permitted.IsOk && answer.IsEmpty; // by a second call, which has the answer
        if (!isLoggedLater)
        {
            var reader = new AuditSubject(login.Name, login.Role, instance, address: "");
            string detail = permitted.IsOk ? ReaderReceipt.TextOf(answer.Span) : ReaderReceipt.Source;
            await _journal.RecordAsync(Events.AuditRead.Of(reader, permitted.Rv, detail));
        }

        return permitted;
    }

    /// <summary>Reads part of an uncompressed segment without a permission check, for log forwarding.</summary>
    public AuditPart? ReadForForwarding(uint segment, long offset) => _log?.Read(segment, compressed: false, offset);

    public ulong LastEvent => _log?.LastSequence ?? 0;

    /// <summary>Whether the log has space for uses of keys. Fast enough for each request.</summary>
    public bool Admits => _log?.AdmitsOperations ?? true;

    /// <inheritdoc cref="AuditLog.Reserve"/>
    public EventRoom? Reserve(RoomClaim claim, int textBytes) => _log is null ? EventRoom.Unneeded : _log.Reserve(claim, textBytes);

    /// <summary>Reserves log space for an event. A logged-in admin always gets <see cref="RoomClaim.Admin"/>.</summary>
    public EventRoom? Reserve(RoomClaim claim, CallingInstance caller, int textBytes) =>
        Reserve(_logins.Current(caller) is { Role: Role.Admin } ? RoomClaim.Admin : claim, textBytes);

    /// <summary>Whether the audit log is full, and whether it can't be written.</summary>
    public (bool IsFull, bool IsFailing) Trouble => _log?.ReadStatus() is { } status ? (status.IsFull, status.Failure is not null) : (false, false);

    /// <summary>
    /// Searches the log for keys that an earlier release used for CKM_AES_GCM encryption. Counts those that still exist.
    /// Outside FIPS mode, that release may have encrypted every message with an IV of zeros.
    /// </summary>
    public async Task<EarlierGcmUse> FindEarlierGcmUseAsync(CancellationToken cancel)
    {
        if (_log is null || _mode == ClusterMode.Fips)
        {
            return new EarlierGcmUse(IsComplete: true, Keys: 0, Last: default);
        }

        try
        {
            var lastUses = await _log.FindEarlierGcmKeysAsync().WaitAsync(MaxSearch, cancel);
            var ofExistingKeys = lastUses.Where(use => _state.Objects.TryGet(new ObjectHandle(use.Key), out _));
            DateTimeOffset[] times = [.. ofExistingKeys.Select(use => use.Value)];
            return new EarlierGcmUse(IsComplete: true, Keys: times.Length, Last: times.DefaultIfEmpty().Max());
        }
        catch (Exception e) when (e is TimeoutException or IOException or AuditFormatException or InvalidDataException)
        {
            return new EarlierGcmUse(IsComplete: false, Keys: 0, Last: default);
        }
    }

    private Outcome CheckReadPermission(CallingInstance caller) =>
        _log is null ? Refusals.AuditNone : Permissions.Check(_logins.Current(caller), Permission.ReadAudit);
}
