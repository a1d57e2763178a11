using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// Defines which role may do what. It follows the permission table of the AWS CloudHSM user guide ("HSM users: permissions"). Admins manage
/// users, but can't use keys; they can only mark them as trusted. Crypto-users use keys, but can't manage users. An enrolled KMS server can
/// only do one thing. Everything that is not in the table is refused. The last column names the quorum service whose approvals are needed
/// ("service names and types" in the guide). Unlike in CloudHSM, trusting a key needs approvals too, because it can then wrap sensitive keys.
/// </summary>
internal static partial class Permissions
{
    private static Row[] Rows =>
        [
            //  operation                            nobody  admin   crypto-user  appliance user  approvals
            new(Permission.ReadClusterInfo, true, true, true, true, QuorumService.None),
            new(Permission.ListUsers, true, true, true, true, QuorumService.None),
            new(Permission.Digest, true, true, true, true, QuorumService.None),
            new(Permission.DrawRandom, true, true, true, true, QuorumService.None),
            new(Permission.SeedRandom, true, true, true, true, QuorumService.None),
            new(Permission.UseLocalSocket, false, true, true, true, QuorumService.None),
            new(Permission.SeeObjects, true, true, true, true, QuorumService.None),
            new(Permission.UseKeys, false, false, true, false, QuorumService.None),
            new(Permission.MakeObjects, false, false, true, false, QuorumService.None),
            new(Permission.DestroyObjects, false, false, true, false, QuorumService.None),
            new(Permission.SetAttributes, false, false, true, false, QuorumService.None),
            new(Permission.ShareKeys, false, false, true, false, QuorumService.None),
            new(Permission.SeeKeyInfo, false, true, true, false, QuorumService.None),
            new(Permission.SetTrusted, false, true, false, false, QuorumService.Cluster),
            new(Permission.ListAllObjects, false, true, false, false, QuorumService.None),
            new(Permission.ChangeOwnPassword, false, false, true, true, QuorumService.None),
            new(Permission.ChangePasswords, false, true, false, false, QuorumService.User),
            new(Permission.CreateUsers, false, true, false, false, QuorumService.User),
            new(Permission.DeleteUsers, false, true, false, false, QuorumService.User),
            new(Permission.RegisterQuorumKey, false, true, true, false, QuorumService.None),
            new(Permission.ChangeOwnMfa, false, false, true, false, QuorumService.None),
            new(Permission.ChangeMfa, false, true, false, false, QuorumService.User),
            new(Permission.ReadTrustAnchors, true, true, true, true, QuorumService.None),
            new(Permission.ChangeTrustAnchors, false, true, false, false, QuorumService.Cluster),
            new(Permission.ReadMtlsEnforcement, false, true, true, false, QuorumService.None),
            new(Permission.SetMtlsEnforcement, false, true, false, false, QuorumService.Cluster),
            new(Permission.GenerateAdminTokens, false, true, false, false, QuorumService.None),
            new(Permission.GenerateKeyTokens, false, false, true, false, QuorumService.None),
            new(Permission.ListTokens, false, true, true, true, QuorumService.None),
            new(Permission.DeleteTokens, false, true, false, false, QuorumService.None),
            new(Permission.ReadQuorumSettings, true, true, true, true, QuorumService.None),
            new(Permission.SetQuorumValues, false, true, false, false, QuorumService.Quorum),
            new(Permission.SetQuorumTimeouts, false, true, false, false, QuorumService.None),
            new(Permission.ReadAudit, false, true, false, false, QuorumService.None),
            new(Permission.RequestCertificate, false, true, false, false, QuorumService.None),
            new(Permission.RenewCertificate, false, true, false, false, QuorumService.Cluster),
            new(Permission.CheckTpm, false, true, false, false, QuorumService.None),
            new(Permission.RotateClusterKey, false, true, false, false, QuorumService.Cluster),
            new(Permission.ZeroizeHsm, false, true, false, false, QuorumService.Cluster),
            new(Permission.ManageKmsServers, false, true, false, false, QuorumService.Cluster),
            new(Permission.Replicate, false, true, false, false, QuorumService.Cluster),
            new(Permission.ListKmsServers, false, true, false, false, QuorumService.None),
            new(Permission.UseKeyTokens, false, false, false, false, QuorumService.None) { KmsServer = true },
            new(Permission.ReadSettings, false, true, true, true, QuorumService.None),
            new(Permission.ChangeSettings, false, true, false, false, QuorumService.Cluster),
        ];

    // An auditor has these in addition to those that need no login.
    private static readonly Permission[] AuditorPermissions =
    [
        Permission.ReadAudit,
        Permission.ReadSettings,
        Permission.ReadMtlsEnforcement,
        Permission.ListAllObjects,
        Permission.SeeKeyInfo,
        Permission.UseLocalSocket,
        Permission.ChangeOwnPassword,
    ];
}
