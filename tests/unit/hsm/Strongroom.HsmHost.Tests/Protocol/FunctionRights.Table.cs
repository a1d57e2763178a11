using Strongroom.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Wire;
using static Strongroom.Wire.Function;
using QuorumService = Strongroom.Hsm.Settings.QuorumService;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// Every function of the protocol with its permission, its events, and the quorum service that approves it or the reason why it needs no approvals.
/// Written by hand. Functions of the control socket have no permission, because only the administrator of the HSM's host can open it.
/// </summary>
internal static class FunctionRights
{
    private const string Reads = "it changes nothing";
    private const string OwnConnection = "it changes only the caller's own connection, login or sessions";
    private const string KeysDecide = "the key's own quorums for use and for management apply instead";
    private const string NoAdminYet = "they work only until the HSM's cluster has its first admin";

    public static IReadOnlyList<Row> All { get; } =
    [
        // Admins change the cluster only with approvals.
        Approved(Permission.CreateUsers, QuorumService.User, CreateUser, CreateAdmin, InitPin),
        Approved(Permission.DeleteUsers, QuorumService.User, DeleteUser, DeleteKeyOwner),
        Approved(Permission.ChangePasswords, QuorumService.User, ChangePassword, ReplacePassword, SetPin),
        Approved(Permission.ChangeMfa, QuorumService.User, ChangeMfa),
        Approved(Permission.SetQuorumValues, QuorumService.Quorum, SetQuorumValue),
        Approved(Permission.SetTrusted, QuorumService.Cluster, SetAttributes),
        Approved(Permission.ChangeSettings, QuorumService.Cluster, SetSettings, ChangeSettings),
        Approved(Permission.RenewCertificate, QuorumService.Cluster, InstallCertificate),
        Approved(Permission.ChangeTrustAnchors, QuorumService.Cluster, RegisterTrustAnchor, DeregisterTrustAnchor),
        Approved(Permission.SetMtlsEnforcement, QuorumService.Cluster, SetMtlsEnforcement),
        Approved(Permission.RotateClusterKey, QuorumService.Cluster, RotateClusterKey, EndLogins, ScheduleClusterRotation),
        Approved(Permission.ZeroizeHsm, QuorumService.Cluster, ZeroizeAsAdmin),
        Approved(Permission.ManageKmsServers, QuorumService.Cluster, EnrolKmsServer, WithdrawKmsServer, EnrolKeyPartner, WithdrawKeyPartner),
        Approved(Permission.ManageKmsServers, QuorumService.Cluster, RotateKmsKey, ScheduleKmsRotation),
        Approved(Permission.Replicate, QuorumService.Cluster, SendReplica, ReceiveReplica),
        Approved(
            null,
            QuorumService.Cluster,
            AdmitHsm,
            AdmitRemoteHsm,
            ReleaseHsm,
            WithdrawHsm,
            AcceptStore,
            AcceptStoreAndWaive,
            ApproveRepair,
            ChangeKmsServer,
            RenewCertificate,
            RenewTrustAnchor
        ),
        // Functions that need only one admin.
        Alone(
            Permission.RequestCertificate,
            "they return only a signing request, and InstallCertificate needs the approvals",
            RequestCertificate,
            RequestNextKey
        ),
        Alone(Permission.SetQuorumTimeouts, "with too short a timeout, admins could never approve a longer one", SetQuorumTimeouts),
        Alone(
            Permission.GenerateAdminTokens,
            "a token permits nothing until others have signed it",
            GenerateQuorumToken,
            GenerateOperationToken,
            GenerateEnrolmentToken
        ),
        Alone(Permission.DeleteTokens, "it only withdraws approvals", DeleteQuorumTokens, DeleteQuorumToken),
        Alone(Permission.RegisterQuorumKey, "a new approval key does not give the user a second vote", BeginQuorumRegistration, RegisterQuorumKey),
        Alone(Permission.CheckTpm, Reads, GetTpmCertificate, OpenTpmChallenge),
        Alone(Permission.ReadAudit, Reads, ListAudit, ReadAudit, ListFormerHsms),
        Alone(null, "it checks the reader's ticket and the permission ReadAudit", PermitReading),
        Alone(Permission.ListKmsServers, Reads, ListKmsServers, ListTokenEpochs, ListKeyPartners, GetKmsRotation),
        Alone(Permission.ListKmsServers, "it returns only public data, and adding a partner KMS needs approvals", MakeKeyAddress),
        Alone(Permission.ListTokens, Reads, ListQuorumTokens),
        Alone(Permission.ReadSettings, Reads, GetSettings),
        Alone(Permission.ReadMtlsEnforcement, Reads, GetMtlsEnforcement),
        Alone(Permission.ListAllObjects, Reads, DescribeUser),
        Alone(Permission.SeeKeyInfo, Reads, GetKeyInfo, GetKeyTimes),
        Alone(null, "it checks the approvers' signatures", ApproveQuorumToken, ApproveRequest, RejectRequest),
        Alone(null, "it checks the credentials of as many admins as the request needs", ApproveWithPasswords),
        Alone(null, "it permits nothing, and wrong passwords are counted or delayed", CheckAdmins),
        Alone(null, "callers can add checkpoints of a trail, but can't change earlier ones", AnchorTrail, ListTrails, ListDepartures),
        Alone(null, "a request permits nothing until admins have signed it", OpenRequest, ListRequests),
        Alone(null, "it stores nothing, and CreateAdmin needs the approvals", PrepareAdmin),
        Alone(null, "it returns a challenge, and ChangeMfa needs the approvals", BeginMfaRegistration),
        // Crypto users.
        Alone(Permission.UseKeys, KeysDecide, Prepare, Perform, PerformFor, Begin, Update, Finish, WrapKey, AttestKey),
        Alone(
            Permission.MakeObjects,
            KeysDecide,
            CreateObject,
            CopyObject,
            GenerateKey,
            GenerateKeyPair,
            UnwrapKey,
            DeriveKey,
            EncapsulateKey,
            DecapsulateKey,
            GenerateUniqueKey,
            CancelCreation,
            DeriveSecret
        ),
        Alone(Permission.DestroyObjects, KeysDecide, DestroyObject),
        Alone(Permission.ShareKeys, KeysDecide, ShareKey, UnshareKey),
        // KMS servers.
        Alone(Permission.UseKeyTokens, "admins have approved the new identity key, or a rotation schedule", ReplaceKmsIdentity),
        Alone(
            Permission.UseKeyTokens,
            "admins have approved the server's enrolment",
            GetMetadataKey,
            GetMetadataKeys,
            FollowKmsRotation,
            PermitRights,
            MakeKeyToken,
            SealData,
            SealKeyPair,
            OpenData,
            ResealData,
            UseKeyToken,
            BeginKeyImport,
            FinishKeyImport,
            RenewKeyTokens,
            ScheduleKeyEnd,
            CancelKeyEnd,
            SetKeyEnd,
            ListKeyEnds,
            KeepTokensFrom,
            SendKeyTokens,
            ReceiveKeyTokens
        ),
        // Every client.
        Alone(Permission.UseLocalSocket, OwnConnection, ConnectLocalSocket, MoveToLocalSocket),
        Alone(null, OwnConnection, Hello, Attach, Echo, GetLostReply, Login, LoginForUse, BeginMfaLogin, LoginWithMfa, Logout, RenewTicket),
        Alone(null, OwnConnection, OpenSession, CloseSession, CloseAllSessions, GetSessionInfo, Cancel),
        Alone(null, "it needs the one-time code, and the cluster has no admin yet", Activate),
        Alone(null, "they work only in development mode", InitToken, ResetCluster),
        Alone(null, "only another HSM of the cluster can sign this call", CompareHeads),
        Alone(Permission.SeeObjects, Reads, FindObjects, SearchKeys, GetAttributes, PrefetchAttributes, GetObjectSize),
        Alone(Permission.DrawRandom, Reads, GenerateRandom),
        Alone(Permission.SeedRandom, "a seed only adds to the entropy", SeedRandom),
        Alone(Permission.ListUsers, Reads, ListUsers),
        Alone(Permission.ReadQuorumSettings, Reads, GetQuorumSettings),
        Alone(Permission.ReadTrustAnchors, Reads, ListTrustAnchors),
        Alone(
            Permission.ReadClusterInfo,
            Reads,
            GetTokenInfo,
            GetMechanisms,
            GetClusterInfo,
            ListSettings,
            ListHsms,
            GetClusterRotation,
            GetFipsModule,
            GetClusterTrust,
            Probe,
            GetQuote
        ),
        Alone(Permission.ReadClusterInfo, Reads, GetHealth, GetFullDisks, GetClusterHealth, GetEarlierGcmUse, GetStoreMembers),
        // The administrator of the host.
        Alone(
            null,
            Reads,
            DescribeHsm,
            GetHsmReport,
            GetIdentityRequests,
            GetCertificates,
            ReadSharedRecords,
            InspectBackup,
            ProveBackup,
            SignBackup,
            CountNewKeys
        ),
        Alone(null, "the HSM ignores backups that it can't authenticate", CompareBackups),
        Alone(null, "only some shared settings need approvals, such as shorter retention periods", WriteSharedRecord),
        Alone(null, NoAdminYet, InstallIdentity, CreateCluster, Initialize, LetHsmsJoin, RequestMembership, Join),
        Alone(null, "it needs the passphrase or the shares", Unseal, GiveShare, SetRootOfTrust, SetExternalRoot),
        Alone(null, "nobody can decrypt the backup without the HSM's root of trust", Backup, BackupWithKms, BackupCopy),
        Alone(null, "the restored store is served only after AcceptStore", Restore, RestoreWithKms, SkipEpochs),
        Alone(null, "the HSM's own identity CAs must sign, and the HSM gets no new right", RenewIdentity),
        Alone(null, "the HSM passes its root key to the installed program only if nobody but root can change that program", Restart),
        Alone(null, "admins have already approved the job", RunJob),
        Alone(null, "the administrator of the host can also delete the HSM's files", Erase, Zeroize),
    ];

    /// <summary>The events that a function writes for itself. Approvals, locks and a new key's users add their own events.</summary>
    public static IReadOnlyList<(AuditOperation Event, Function[] Functions)> Events { get; } =
    [
        Logged(AuditOperation.Login, Login, SetPin, LoginWithMfa, LoginForUse, Attach, CheckAdmins),
        Logged(AuditOperation.ResumeLogin, Attach),
        Logged(AuditOperation.Logout, Logout),
        Logged(AuditOperation.OpenSession, OpenSession),
        Logged(AuditOperation.CloseSession, CloseSession, CloseAllSessions),
        Logged(AuditOperation.CreateUser, CreateUser, CreateAdmin, InitPin),
        Logged(AuditOperation.DeleteUser, DeleteUser, DeleteKeyOwner),
        Logged(AuditOperation.GiveKey, DeleteKeyOwner),
        Logged(AuditOperation.ChangePassword, ChangePassword, ReplacePassword, SetPin, CreateAdmin, InitPin),
        Logged(AuditOperation.Activate, Activate, InitToken, ResetCluster),
        Logged(AuditOperation.RegisterApprovalKey, RegisterQuorumKey, CreateAdmin),
        Logged(AuditOperation.SetQuorum, SetQuorumValue),
        Logged(AuditOperation.ApproveToken, ApproveQuorumToken),
        Logged(AuditOperation.DeleteToken, DeleteQuorumTokens, DeleteQuorumToken),
        Logged(AuditOperation.GetToken, GenerateQuorumToken, GenerateOperationToken, GenerateEnrolmentToken),
        Logged(AuditOperation.ChangeMfa, ChangeMfa),
        Logged(AuditOperation.CreateObject, CreateObject),
        Logged(AuditOperation.CopyObject, CopyObject),
        Logged(AuditOperation.ModifyObject, SetAttributes),
        Logged(AuditOperation.DestroyObject, DestroyObject, CancelCreation),
        Logged(AuditOperation.ShareKey, ShareKey),
        Logged(AuditOperation.UnshareKey, UnshareKey),
        Logged(AuditOperation.GenerateKey, GenerateKey, GenerateUniqueKey),
        Logged(AuditOperation.GenerateKeyPair, GenerateKeyPair),
        Logged(AuditOperation.WrapKey, WrapKey),
        Logged(AuditOperation.UnwrapKey, UnwrapKey),
        Logged(AuditOperation.DeriveKey, DeriveKey, DeriveSecret),
        Logged(AuditOperation.EncapsulateKey, EncapsulateKey),
        Logged(AuditOperation.DecapsulateKey, DecapsulateKey),
        Logged(AuditOperation.ReadSecretValue, GetAttributes, DeriveSecret),
        Logged(AuditOperation.AttestKey, AttestKey),
        Logged(AuditOperation.GenerateRandom, GenerateRandom),
        Logged(AuditOperation.SeedRandom, SeedRandom),
        Logged(AuditOperation.BackupEnd, Backup, BackupWithKms, BackupCopy),
        Logged(AuditOperation.RestoreEnd, Restore, RestoreWithKms),
        Logged(AuditOperation.InitializeCluster, Initialize),
        Logged(AuditOperation.InstallIdentity, RenewIdentity),
        Logged(AuditOperation.EraseHsm, Erase, Zeroize, ZeroizeAsAdmin),
        Logged(AuditOperation.Unseal, Unseal, GiveShare, Restart),
        Logged(AuditOperation.AdvanceEpoch, RotateClusterKey, EndLogins, SkipEpochs),
        Logged(AuditOperation.AcceptStore, AcceptStore, AcceptStoreAndWaive),
        Logged(
            AuditOperation.ChangeSetting,
            SetSettings,
            ChangeSettings,
            SetQuorumTimeouts,
            ScheduleClusterRotation,
            SetRootOfTrust,
            SetExternalRoot,
            WriteSharedRecord,
            RunJob
        ),
        Logged(AuditOperation.RenewCertificate, RequestNextKey, InstallCertificate, RenewCertificate),
        Logged(AuditOperation.RegisterTrustAnchor, RegisterTrustAnchor, RenewTrustAnchor),
        Logged(AuditOperation.DeregisterTrustAnchor, DeregisterTrustAnchor),
        Logged(AuditOperation.SetMtlsEnforcement, SetMtlsEnforcement),
        Logged(AuditOperation.AdmitHsm, AdmitHsm, AdmitRemoteHsm),
        Logged(AuditOperation.WithdrawHsm, ReleaseHsm, WithdrawHsm),
        Logged(AuditOperation.AuditRead, ReadAudit, ListAudit, ListFormerHsms, PermitReading),
        Logged(AuditOperation.SendReplica, SendReplica),
        Logged(AuditOperation.ReceiveReplica, ReceiveReplica),
        Logged(AuditOperation.EnrolKmsServer, EnrolKmsServer, ChangeKmsServer),
        Logged(AuditOperation.WithdrawKmsServer, WithdrawKmsServer, ChangeKmsServer),
        Logged(AuditOperation.GetMetadataKey, GetMetadataKey, GetMetadataKeys),
        Logged(AuditOperation.MakeKeyToken, MakeKeyToken),
        Logged(AuditOperation.SealData, SealData, SealKeyPair, ResealData),
        Logged(AuditOperation.OpenData, OpenData, ResealData),
        Logged(AuditOperation.UseKeyToken, UseKeyToken),
        Logged(AuditOperation.BeginKeyImport, BeginKeyImport),
        Logged(AuditOperation.FinishKeyImport, FinishKeyImport),
        Logged(AuditOperation.ScheduleKeyEnd, ScheduleKeyEnd, SetKeyEnd),
        Logged(AuditOperation.CancelKeyEnd, CancelKeyEnd, SetKeyEnd),
        Logged(AuditOperation.EnrolKeyPartner, EnrolKeyPartner),
        Logged(AuditOperation.WithdrawKeyPartner, WithdrawKeyPartner),
        Logged(AuditOperation.SendKeyTokens, SendKeyTokens),
        Logged(AuditOperation.ReceiveKeyTokens, ReceiveKeyTokens),
        Logged(AuditOperation.ApproveRepair, ApproveRepair),
        Logged(AuditOperation.RotateKmsKey, RotateKmsKey, ReplaceKmsIdentity),
        Logged(AuditOperation.ScheduleKmsRotation, ScheduleKmsRotation),
        Logged(AuditOperation.ReplaceKmsIdentity, ReplaceKmsIdentity),
        Logged(AuditOperation.UseMetadataKey, FollowKmsRotation),
        Logged(AuditOperation.OpenRequest, OpenRequest, PermitRights),
        Logged(AuditOperation.ApproveRequest, ApproveRequest, ApproveWithPasswords, PermitRights),
        Logged(AuditOperation.RejectRequest, RejectRequest),
        Logged(AuditOperation.Encrypt, Prepare, Perform, PerformFor, Begin, Update, Finish),
        Logged(AuditOperation.Decrypt, Prepare, Perform, PerformFor, Begin, Update, Finish),
        Logged(AuditOperation.Sign, Prepare, Perform, PerformFor, Begin, Update, Finish),
        Logged(AuditOperation.Verify, Prepare, Perform, PerformFor, Begin, Update, Finish),
        Logged(AuditOperation.Digest, Prepare, Perform, PerformFor, Begin, Update, Finish),
    ];

    public static AuditOperation[] EventsOf(Function function) => [.. Events.Where(row => row.Functions.Contains(function)).Select(row => row.Event)];

    private static (AuditOperation, Function[]) Logged(AuditOperation operation, params Function[] functions) => (operation, functions);

    private static Row Approved(Permission? permission, QuorumService service, params Function[] functions) => new(permission, service, null, functions);

    private static Row Alone(Permission? permission, string reason, params Function[] functions) => new(permission, QuorumService.None, reason, functions);

    internal sealed record Row(Permission? Permission, QuorumService Service, string? Reason, Function[] Functions);
}
