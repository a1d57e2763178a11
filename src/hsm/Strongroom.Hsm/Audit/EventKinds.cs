using Strongroom.Audit;

namespace Strongroom.Hsm.Audit;

/// <summary>An event about neither a user nor an object.</summary>
internal readonly record struct DetailEvent(AuditOperation Operation)
{
    public AuditEvent Of(AuditSubject who, Rv result, string? detail = null) =>
        new()
        {
            Operation = Operation,
            Subject = who,
            Result = result,
            Detail = detail,
        };
}

/// <summary>An event about a user.</summary>
internal readonly record struct UserEvent(AuditOperation Operation)
{
    /// <param name="user">Null if there is no such user; see <see cref="AuditEvent.TargetUser"/>.</param>
    public AuditEvent Of(AuditSubject who, Rv result, string? user, Role role, string? detail = null, SessionId session = default) =>
        new DetailEvent(Operation).Of(who, result, detail) with
        {
            Session = session,
            TargetUser = user,
            TargetRole = user is null ? Role.None : role,
        };
}

/// <summary>An event about an existing object.</summary>
internal readonly record struct KeyEvent(AuditOperation Operation)
{
    public AuditEvent Of(AuditSubject who, Rv result, ObjectHandle key, string? detail = null, SessionId session = default) =>
        new DetailEvent(Operation).Of(who, result, detail) with
        {
            Session = session,
            Key = key,
        };
}

/// <summary>An event about a user who gets, loses or approves the use of a key.</summary>
internal readonly record struct KeyUserEvent(AuditOperation Operation)
{
    /// <inheritdoc cref="UserEvent.Of"/>
    public AuditEvent Of(AuditSubject who, Rv result, ObjectHandle key, string? user, Role role, string? detail = null, SessionId session = default) =>
        new UserEvent(Operation).Of(who, result, user, role, detail, session) with
        {
            Key = key,
        };
}

/// <summary>An event that creates or exports a key.</summary>
internal readonly record struct MechanismEvent(AuditOperation Operation)
{
    public AuditEvent Of(AuditSubject who, Rv result, SessionId session, ulong? mechanism, ObjectHandle key, ObjectHandle secondKey, string? detail = null) =>
        new KeyEvent(Operation).Of(who, result, key, detail, session) with
        {
            Mechanism = mechanism,
            SecondKey = secondKey,
        };
}
