using Strongroom.Audit;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Audit;

/// <summary>
/// The module's only access to its audit log. Callers determine the acting user before the work, because the work may end the login, and
/// log the result after it. Uses of keys must be written before the reply is sent. Everything else must also be fsynced: the instance
/// remembers its newest such event, and <see cref="SettleAsync"/> waits for it.
/// </summary>
internal sealed class Journal(AuditLog? log)
{
    /// <summary>The detail of a login event for a password that was checked outside a login.</summary>
    public const string PasswordCheck = "password check";

    /// <summary>Number of events that this thread has logged and that must be fsynced before a reply.</summary>
    [field: ThreadStatic]
    public static int ManagedByThisThread { get; private set; }

    /// <summary>Whether there is a log. Only tests of the module without a process have none.</summary>
    public bool HasLog => log is not null;

    /// <summary>Logs the use of a key, successful or refused.</summary>
    /// <param name="data">The signed or verified data. For other uses nothing of the data is logged.</param>
    /// <param name="request">The request of another service that caused this use.</param>
    public void LogUse(
        AuditSubject who,
        SessionId session,
        Use use,
        ulong? mechanism,
        ObjectHandle key,
        Rv result,
        ReadOnlySpan<byte> data = default,
        Guid? request = null
    )
    {
        if (log is null)
        {
            return;
        }

        Span<byte> digest = stackalloc byte[AuditDigest.Size];
        bool isSigned = SignsOrVerifies(use);
        if (isSigned)
        {
            AuditLog.ComputeDigest(data, digest);
        }

        string? detail = request is { } id ? $"request {id:D}" : null;
        LogUseWithDigest(who, session, use, mechanism, key, result, isSigned ? digest : default, detail);
    }

    /// <summary>Logs a key's use. The digest is the data's SHA-256. It is empty if that is not known.</summary>
    public void LogUseWithDigest(
        AuditSubject who,
        SessionId session,
        Use use,
        ulong? mechanism,
        ObjectHandle key,
        Rv result,
        ReadOnlySpan<byte> digest,
        string? detail = null
    ) =>
        log?.Append(
            new AuditEvent
            {
                Operation = OperationOf(use),
                Subject = who,
                Session = session,
                Mechanism = mechanism,
                Key = key,
                Result = result,
                Digest = digest,
                Detail = detail,
            }
        );

    /// <summary>Logs the generation of random bytes, or a seed for it.</summary>
    public void LogRandom(AuditSubject who, AuditOperation operation, Rv result) => log?.Append(new DetailEvent(operation).Of(who, result));

    /// <summary>Logs the use of a KMS key. Like other uses of keys, it is not fsynced.</summary>
    public void LogKmsUse(AuditSubject who, AuditOperation operation, KmsCall call, Rv result) =>
        log?.Append(new DetailEvent(operation).Of(who, result, call.ToString()));

    /// <summary>Logs that a session was opened or closed, or that a ticket resumed a login.</summary>
    /// <remarks>No fsync: some programs open a session per signature, and all reconnect after a restart.</remarks>
    public void LogSession(AuditSubject who, AuditOperation operation, SessionId session, Rv result) =>
        log?.Append(new DetailEvent(operation).Of(who, result) with { Session = session });

    /// <summary>Logs a management event, in parts if its detail is long. It is fsynced before the reply.</summary>
    public void LogManagement(CallingInstance caller, in AuditEvent e)
    {
        if (log is null)
        {
            return;
        }

        // An event without a detail is logged once, with a null part.
        foreach (string? part in EventText.Split(e.Detail ?? "").DefaultIfEmpty())
        {
            caller.RaiseMustBeDurable(log.Append(e with { Detail = part }));
        }

        ManagedByThisThread++;
    }

    /// <summary>Logs a management event for the caller's current user. The request must not end the login.</summary>
    public void LogManagement(CallingInstance caller, DetailEvent kind, string? detail, Rv result) =>
        LogManagement(caller, kind.Of(caller.Subject, result, detail));

    /// <summary>Logs an action of the HSM itself or of its control socket. Completes when the event is durable.</summary>
    public ValueTask RecordAsync(AuditOperation operation, string? detail, Rv result = Rv.Ok) =>
        RecordAsync(new DetailEvent(operation).Of(AuditSubject.Hsm, result, detail));

    /// <summary>Logs an event that belongs to no login. Completes when it is durable.</summary>
    public ValueTask RecordAsync(in AuditEvent e) => log?.RecordAsync(e) ?? ValueTask.CompletedTask;

    /// <summary>Like <see cref="RecordAsync(AuditOperation, string, Rv)"/>, for a text that can be too long for one event.</summary>
    public async ValueTask RecordTextAsync(AuditOperation operation, string text, Rv result = Rv.Ok)
    {
        foreach (string part in EventText.Split(text))
        {
            await RecordAsync(operation, part, result);
        }
    }

    /// <summary>Writes the pending events, and fsyncs the caller's management events. Call it before a reply.</summary>
    /// <param name="caller">Null until an instance is attached.</param>
    public ValueTask SettleAsync(CallingInstance? caller) => log is null ? ValueTask.CompletedTask : log.SettleAsync(caller?.MustBeDurable ?? 0);

    /// <summary>Whether this use signs or verifies. Its event then contains the digest of the data.</summary>
    public static bool SignsOrVerifies(Use use) =>
        use is Mechanisms.Use.Sign or Mechanisms.Use.Verify or Mechanisms.Use.SignRecover or Mechanisms.Use.VerifyRecover;

    private static AuditOperation OperationOf(Use use) =>
        use switch
        {
            Mechanisms.Use.Encrypt => AuditOperation.Encrypt,
            Mechanisms.Use.Decrypt => AuditOperation.Decrypt,
            Mechanisms.Use.Sign => AuditOperation.Sign,
            Mechanisms.Use.Verify => AuditOperation.Verify,
            Mechanisms.Use.Digest => AuditOperation.Digest,
            Mechanisms.Use.SignRecover => AuditOperation.SignRecover,
            Mechanisms.Use.VerifyRecover => AuditOperation.VerifyRecover,
            Mechanisms.Use.Wrap => AuditOperation.WrapKey,
            Mechanisms.Use.Unwrap => AuditOperation.UnwrapKey,
            Mechanisms.Use.Derive => AuditOperation.DeriveKey,
            Mechanisms.Use.Encapsulate => AuditOperation.EncapsulateKey,
            Mechanisms.Use.Decapsulate => AuditOperation.DecapsulateKey,
            _ => throw new ArgumentOutOfRangeException(nameof(use), use, "Unknown use of a key."),
        };

    /// <summary>Records a check of an admin's password as a login, so that searches for failed logins find it.</summary>
    /// <param name="admin">Null if there is no such admin.</param>
    public ValueTask RecordPasswordCheckAsync(string? admin, Rv result) =>
        RecordAsync(Events.Login.Of(AuditSubject.Hsm, result, admin, Role.Admin, Journal.PasswordCheck));
}
