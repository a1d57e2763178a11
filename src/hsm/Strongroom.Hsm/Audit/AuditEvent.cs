using Strongroom.Audit;

namespace Strongroom.Hsm.Audit;

/// <summary>An operation to be logged. It exists only on the stack.</summary>
public ref struct AuditEvent
{
    public required AuditOperation Operation { get; init; }

    public required AuditSubject Subject { get; init; }

    public Rv Result { get; init; }

    public SessionId Session { get; init; }

    /// <summary>CK_MECHANISM_TYPE, if there is one.</summary>
    public ulong? Mechanism { get; init; }

    /// <summary>The key that was used, created or changed.</summary>
    public ObjectHandle Key { get; init; }

    /// <summary>The public key of a created pair, the wrapped key, or the base key of a derivation.</summary>
    public ObjectHandle SecondKey { get; init; }

    /// <summary>SHA-256 of the signed or verified data, or empty; see <see cref="AuditLog.ComputeDigest"/>.</summary>
    public ReadOnlySpan<byte> Digest { get; init; }

    /// <summary>The user that is changed. Never an unknown name, because it may be a mistyped password.</summary>
    public string? TargetUser { get; init; }

    public Role TargetRole { get; init; }

    /// <summary>Further details. They must not contain secrets or data that a caller sent.</summary>
    public string? Detail { get; init; }

    /// <summary>Returns an event of the HSM itself.</summary>
    internal static AuditEvent OfHsm(AuditOperation operation, string? detail = null) => new DetailEvent(operation).Of(AuditSubject.Hsm, Rv.Ok, detail);
}
