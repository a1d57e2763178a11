namespace Strongroom.Hsm.Identifiers;

/// <summary>
/// The acting user and instance, and their address. It is immutable and created only when an instance attaches or its login changes, so
/// that events can refer to it without copying. The log writes it once in each segment, and then refers to it by number.
/// </summary>
/// <param name="user">Empty if nobody is logged in.</param>
/// <param name="role">None if nobody is logged in.</param>
public sealed class AuditSubject(string user, Role role, InstanceKey instance, string address)
{
    public static AuditSubject Hsm { get; } = new(user: "", Role.None, default, address: "");

    public string User { get; } = user;

    public Role Role { get; } = role;

    public string Address { get; } = address;

    internal ReadOnlySpan<byte> Instance => _instance;

    private readonly byte[] _instance = instance.ToArray();

    // Its number in the open segment. Guarded by the log's lock.
    internal object? Segment { get; set; }

    internal uint Number { get; set; }
}
