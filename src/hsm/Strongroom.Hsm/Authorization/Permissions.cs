using System.Collections.Frozen;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Authorization;

internal static partial class Permissions
{
    private static readonly FrozenDictionary<Permission, Row> ByPermission = Rows.ToFrozenDictionary(row => row.Permission);

    /// <summary>Decides whether an operation that does not concern a particular key is allowed.</summary>
    /// <param name="login">The login of the caller; null if nobody is logged in.</param>
    /// <param name="permission">The operation. If it needs approvals, use <see cref="QuorumGate"/> instead.</param>
    public static Outcome Check(Login? login, Permission permission) =>
        ServiceOf(permission) == QuorumService.None
            ? CheckRole(login, permission)
            : throw new InvalidOperationException($"{permission} needs approvals. Use the quorum gate.");

    /// <summary>Returns the service whose approvals an operation needs; None if it needs no approvals.</summary>
    public static QuorumService ServiceOf(Permission permission) => ByPermission.TryGetValue(permission, out Row? row) ? row.Service : QuorumService.None;

    /// <summary>Whether the role allows the operation. This does not check approvals.</summary>
    public static Outcome CheckRole(Login? login, Permission permission)
    {
        if (ByPermission.TryGetValue(permission, out Row? row) && row.Permits(login?.Role ?? Role.None))
        {
            return Outcome.Ok;
        }

        return login is null ? Refusals.NotLoggedIn : Refusals.RoleMayNot;
    }

    /// <summary>Decides whether a KMS server may do an operation. Null is a caller that is not enrolled.</summary>
    public static Outcome Check(EnrolledKmsServer? server, Permission permission)
    {
        Role role = server is null ? Role.None : Role.KmsServer;
        bool isPermitted = ByPermission.TryGetValue(permission, out Row? row) && row.Permits(role);
        return isPermitted ? Outcome.Ok : Refusals.NotAKmsServer;
    }

    internal sealed record Row(Permission Permission, bool Nobody, bool Admin, bool CryptoUser, bool ApplianceUser, QuorumService Service)
    {
        public bool KmsServer { get; init; }

        public bool Permits(Role role) =>
            role switch
            {
                Role.None => Nobody,
                Role.Admin => Admin,
                Role.CryptoUser => CryptoUser,
                Role.ApplianceUser => ApplianceUser,
                Role.KmsServer => KmsServer,
                Role.Auditor => Nobody || AuditorPermissions.Contains(Permission),
                _ => false,
            };
    }
}
