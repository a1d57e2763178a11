using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Quorum;

/// <summary>
/// A quorum token that has not expired, with its purpose, the login that requested it, and the users who have approved it.
/// <see cref="QuorumTokens"/> changes it and holds its lock meanwhile.
/// </summary>
internal sealed class QuorumToken(
    CallingInstance caller,
    Login login,
    QuorumService service,
    ObjectHandle key,
    NamedOperation? operation,
    byte[] approvalData,
    TimeSpan expires
)
{
    public CallingInstance Caller { get; } = caller;

    /// <summary>The login that requested the token. A later login of the same user can't use it.</summary>
    public Login Login { get; } = login;

    public QuorumService Service { get; } = service;

    /// <summary>None for the services of the admins.</summary>
    public ObjectHandle Key { get; } = key;

    /// <summary>The only operation that may use the token. Null: any operation of its service.</summary>
    public NamedOperation? Operation { get; } = operation;

    /// <summary>The data whose SHA-256 the approvers sign.</summary>
    public byte[] ApprovalData { get; } = approvalData;

    /// <summary>When it expires, by the boot clock.</summary>
    public TimeSpan Expires { get; set; } = expires;

    /// <summary>Users whose signatures were valid, with the keys that verified them.</summary>
    public IReadOnlyList<(UserId User, ReadOnlyMemory<byte> Key)> Signers { get; set; } = [];

    public bool IsApproved { get; set; }

    /// <summary>Number of refused operations that have taken it.</summary>
    public int Failures { get; set; }

    public bool IsFor(CallingInstance caller, Login? login) => ReferenceEquals(Caller, caller) && ReferenceEquals(Login, login);
}
