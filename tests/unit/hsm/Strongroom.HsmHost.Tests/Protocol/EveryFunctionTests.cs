using Strongroom.Audit;
using Strongroom.Client;
using Strongroom.Hsm.Outcomes;
using Strongroom.Wire;
using ApprovedOperation = Strongroom.Wire.ApprovedOperation;
using QuorumService = Strongroom.Wire.QuorumService;
using Role = Strongroom.Wire.Role;
using Use = Strongroom.Hsm.Mechanisms.Use;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// Every function of the protocol, called on the real HSM without a login, by an admin and by a crypto-user. Calls that take a key get another user's secret
/// key. Written by hand from PKCS#11 3.2 and the permission
/// table of the AWS CloudHSM user guide. A function that is missing in the table fails the test.
/// </summary>
[SystemTest(Needs.Processes)]
public sealed class EveryFunctionTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    private const Rv Ok = Rv.Ok;
    private const Rv In = Rv.UserNotLoggedIn;
    private const Rv Key = Rv.KeyHandleInvalid;
    private const Rv WKey = Rv.WrappingKeyHandleInvalid;
    private const Rv UKey = Rv.UnwrappingKeyHandleInvalid;
    private const Rv Obj = Rv.ObjectHandleInvalid;
    private const Rv Open = Rv.OperationNotInitialized;
    private const Rv ReadOnly = Rv.AttributeReadOnly;

    // Refusals because of the arguments, not the caller: there is no such user, certificate, token …
    private const Rv Bad = Rv.ArgumentsBad;
    private const Rv No = Rv.ActionProhibited;
    private const Rv Rejected = Rv.FunctionRejected;
    private const Rv Pin = Rv.PinIncorrect;
    private const Rv Never = Rv.FunctionNotSupported;

    internal const ulong Session = 1000001;
    private const string Id = "00000000-0000-4000-8000-000000000000";
    private static readonly byte[] Password = "the-password-1"u8.ToArray();
    private static readonly WireMechanism Cmac = new(0x108A, 0),
        KeyWrap = new(0x2109, 0),
        AesKeyGen = new(0x1080, 0),
        EcKeyGen = new(0x1040, 0),
        Ecdh = new(0x1050, (ulong)Shape.Ecdh, new byte[65], Hash: 1),
        Kem = new(0x17, 0);
    private static readonly WireAttribute[] Aes = [new(0x161, BitConverter.GetBytes(32UL))];
    private static readonly WireAttribute[] Secret = [new(0x0, BitConverter.GetBytes(4UL)), new(0x100, BitConverter.GetBytes(0x1FUL))];
    private static readonly WireAttribute[] P256 = [new(0x180, Convert.FromHexString("06082A8648CE3D030107"))];

    // The order matters: functions that end a login or a session come last.
    internal static readonly (Function Function, Rv Nobody, Rv Admin, Rv Other, Func<RawConnection, ulong, ulong, Task> AskAsync)[] Table =
    [
        //                                 nobody admin     other
        (Function.ConnectLocalSocket, In, Rejected, Rejected, (hsm, _, _) =>
            AskAsync<ConnectLocalSocketRequest, ConnectLocalSocketReply>(hsm, new("elsewhere", new byte[16]))
        ),
        (Function.MoveToLocalSocket, Rejected, Rejected, Rejected, (hsm, _, _) => AskAsync<MoveToLocalSocketRequest, MoveToLocalSocketReply>(hsm, new())),
        (Function.Echo, Ok, Ok, Ok, (hsm, _, _) => AskAsync<EchoRequest, EchoReply>(hsm, new("x"u8.ToArray()))),
        (Function.GetLostReply, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetLostReplyRequest, GetLostReplyReply>(hsm, new(1))),
        (Function.GetTokenInfo, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetTokenInfoRequest, GetTokenInfoReply>(hsm, new())),
        (Function.GetMechanisms, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetMechanismsRequest, GetMechanismsReply>(hsm, new())),
        (Function.GetClusterInfo, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetClusterInfoRequest, GetClusterInfoReply>(hsm, new())),
        (Function.GetHealth, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetHealthRequest, GetHealthReply>(hsm, new())),
        (Function.GetFullDisks, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetFullDisksRequest, GetFullDisksReply>(hsm, new())),
        (Function.GetClusterHealth, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetClusterHealthRequest, GetClusterHealthReply>(hsm, new())),
        (Function.GetEarlierGcmUse, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetEarlierGcmUseRequest, GetEarlierGcmUseReply>(hsm, new())),
        (Function.GetStoreMembers, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetStoreMembersRequest, GetStoreMembersReply>(hsm, new())),
        (Function.Probe, Ok, Ok, Ok, (hsm, _, _) => AskAsync<ProbeRequest, ProbeReply>(hsm, new())),
        (Function.GetClusterTrust, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetClusterTrustRequest, GetClusterTrustReply>(hsm, new())),
        (Function.GetFipsModule, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetFipsModuleRequest, GetFipsModuleReply>(hsm, new())),
        (Function.GetQuote, Rejected, Rejected, Rejected, (hsm, _, _) => AskAsync<GetQuoteRequest, GetQuoteReply>(hsm, new(new byte[8]))),
        (Function.GetTpmCertificate, In, Rejected, In, (hsm, _, _) => AskAsync<GetTpmCertificateRequest, GetTpmCertificateReply>(hsm, new())),
        (Function.OpenTpmChallenge, In, Rejected, In, (hsm, _, _) =>
            AskAsync<OpenTpmChallengeRequest, OpenTpmChallengeReply>(hsm, new(new byte[8], new byte[8]))
        ),
        (Function.ZeroizeAsAdmin, In, Bad, In, (hsm, _, _) => AskAsync<ZeroizeAsAdminRequest, ZeroizeAsAdminReply>(hsm, new("hsm-anotherhsmx"))),
        (Function.ListHsms, Ok, Ok, Ok, (hsm, _, _) => AskAsync<ListHsmsRequest, ListHsmsReply>(hsm, new())),
        (Function.CompareHeads, Bad, Bad, Bad, (hsm, _, _) => AskAsync<CompareHeadsRequest, CompareHeadsReply>(hsm, new(new byte[8]))),
        (Function.ListUsers, Ok, Ok, Ok, (hsm, _, _) => AskAsync<ListUsersRequest, ListUsersReply>(hsm, new(""))),
        (Function.GetQuorumSettings, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetQuorumSettingsRequest, GetQuorumSettingsReply>(hsm, new())),
        (Function.ListTrustAnchors, Ok, Ok, Ok, (hsm, _, _) => AskAsync<ListTrustAnchorsRequest, ListTrustAnchorsReply>(hsm, new())),
        (Function.GenerateRandom, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GenerateRandomRequest, GenerateRandomReply>(hsm, new(8))),
        (Function.SeedRandom, Ok, Ok, Ok, (hsm, _, _) => AskAsync<SeedRandomRequest, SeedRandomReply>(hsm, new(new byte[8]))),
        // Every instance may have sessions. Update and Finish are refused, because no operation was begun.
        (Function.OpenSession, Ok, Ok, Ok, (hsm, _, _) => AskAsync<OpenSessionRequest, OpenSessionReply>(hsm, new(2000001))),
        (Function.GetSessionInfo, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetSessionInfoRequest, GetSessionInfoReply>(hsm, new(2000001))),
        (Function.CloseSession, Ok, Ok, Ok, (hsm, _, _) => AskAsync<CloseSessionRequest, CloseSessionReply>(hsm, new(2000001))),
        (Function.Update, Open, Open, Open, (hsm, _, _) => AskAsync<UpdateRequest, UpdateReply>(hsm, new(Session, (ulong)Use.Sign, new byte[8]))),
        (Function.Finish, Open, Open, Open, (hsm, _, _) => AskAsync<FinishRequest, FinishReply>(hsm, new(Session, (ulong)Use.Sign))),
        (Function.Cancel, Ok, Ok, Ok, (hsm, _, _) => AskAsync<CancelRequest, CancelReply>(hsm, new(Session, (ulong)Use.Sign))),
        // Objects: an admin can list them; another user does not learn that they exist.
        (Function.FindObjects, Ok, Ok, Ok, (hsm, _, _) => AskAsync<FindObjectsRequest, FindObjectsReply>(hsm, new(Session, [], 0, 10, []))),
        (Function.SearchKeys, Ok, Ok, Ok, (hsm, _, _) =>
            AskAsync<SearchKeysRequest, SearchKeysReply>(hsm, new(Session, [new(1, 0x3, "x"u8.ToArray())], 0, 0, 10, false, [0x3]))
        ),
        (Function.PrefetchAttributes, Ok, Ok, Ok, (hsm, key, _) =>
            AskAsync<PrefetchAttributesRequest, PrefetchAttributesReply>(hsm, new(Session, [key], [0x3]))
        ),
        (Function.GetAttributes, Obj, Ok, Obj, (hsm, key, _) => AskAsync<GetAttributesRequest, GetAttributesReply>(hsm, new(Session, key, [0x3]))),
        (Function.GetObjectSize, Obj, Ok, Obj, (hsm, key, _) => AskAsync<GetObjectSizeRequest, GetObjectSizeReply>(hsm, new(Session, key))),
        (Function.AttestKey, Obj, In, Obj, (hsm, key, _) => AskAsync<AttestKeyRequest, AttestKeyReply>(hsm, new(Session, key))),
        (Function.GetKeyInfo, In, Ok, Obj, (hsm, key, _) => AskAsync<GetKeyInfoRequest, GetKeyInfoReply>(hsm, new(key))),
        (Function.GetKeyTimes, In, Ok, Obj, (hsm, key, _) => AskAsync<GetKeyTimesRequest, GetKeyTimesReply>(hsm, new(key))),
        (Function.CreateObject, In, In, Ok, (hsm, _, creation) =>
            AskAsync<CreateObjectRequest, CreateObjectReply>(hsm, new(Session, creation, [.. Secret, new(0x11, new byte[32])]))
        ),
        (Function.CopyObject, In, In, Obj, (hsm, key, creation) => AskAsync<CopyObjectRequest, CopyObjectReply>(hsm, new(Session, creation, key, []))),
        (Function.DestroyObject, In, In, Obj, (hsm, key, creation) => AskAsync<DestroyObjectRequest, DestroyObjectReply>(hsm, new(Session, creation, key))),
        (Function.SetAttributes, In, ReadOnly, Obj, (hsm, key, _) =>
            AskAsync<SetAttributesRequest, SetAttributesReply>(hsm, new(Session, key, [new(0x3, "y"u8.ToArray())]))
        ),
        (Function.ShareKey, In, In, Obj, (hsm, key, _) => AskAsync<ShareKeyRequest, ShareKeyReply>(hsm, new(key, "other"))),
        (Function.UnshareKey, In, In, Obj, (hsm, key, _) => AskAsync<UnshareKeyRequest, UnshareKeyReply>(hsm, new(key, "other"))),
        // Keys: only crypto-users make and use them, each its own.
        (Function.GenerateKey, In, In, Ok, (hsm, _, creation) => AskAsync<GenerateKeyRequest, GenerateKeyReply>(hsm, new(Session, creation, AesKeyGen, Aes))),
        (Function.GenerateKeyPair, In, In, Ok, (hsm, _, creation) =>
            AskAsync<GenerateKeyPairRequest, GenerateKeyPairReply>(hsm, new(Session, creation, EcKeyGen, P256, []))
        ),
        (Function.WrapKey, In, In, WKey, (hsm, key, _) => AskAsync<WrapKeyRequest, WrapKeyReply>(hsm, new(Session, KeyWrap, key, key))),
        (Function.UnwrapKey, In, In, UKey, (hsm, key, creation) =>
            AskAsync<UnwrapKeyRequest, UnwrapKeyReply>(hsm, new(Session, creation, KeyWrap, key, new byte[40], Secret))
        ),
        (Function.DeriveKey, In, In, Key, (hsm, key, creation) => AskAsync<DeriveKeyRequest, DeriveKeyReply>(hsm, new(Session, creation, Ecdh, key, Secret))),
        (Function.DeriveSecret, In, In, Key, (hsm, key, _) => AskAsync<DeriveSecretRequest, DeriveSecretReply>(hsm, new(Session, Ecdh, key, 32))),
        (Function.GenerateUniqueKey, In, In, Ok, (hsm, _, creation) =>
            AskAsync<GenerateUniqueKeyRequest, GenerateUniqueKeyReply>(hsm, new(Session, creation, AesKeyGen, [.. Aes, new(0x1, new byte[] { 1 })], []))
        ),
        (Function.CancelCreation, In, In, Ok, (hsm, _, creation) => AskAsync<CancelCreationRequest, CancelCreationReply>(hsm, new(creation))),
        (Function.EncapsulateKey, In, In, Key, (hsm, key, creation) =>
            AskAsync<EncapsulateKeyRequest, EncapsulateKeyReply>(hsm, new(Session, creation, Kem, key, Secret))
        ),
        (Function.DecapsulateKey, In, In, Key, (hsm, key, creation) =>
            AskAsync<DecapsulateKeyRequest, DecapsulateKeyReply>(hsm, new(Session, creation, Kem, key, new byte[768], Secret))
        ),
        (Function.Prepare, In, In, Key, (hsm, key, _) => AskAsync<PrepareRequest, PrepareReply>(hsm, new(Session, (ulong)Use.Sign, Cmac, key))),
        (Function.Perform, In, In, Key, (hsm, key, _) => AskAsync<PerformRequest, PerformReply>(hsm, new(Session, (ulong)Use.Sign, Cmac, key, new byte[8]))),
        (Function.PerformFor, In, In, Key, (hsm, key, _) =>
            AskAsync<PerformForRequest, PerformForReply>(hsm, new(Id, Session, (ulong)Use.Sign, Cmac, key, new byte[8]))
        ),
        (Function.Begin, In, In, Key, (hsm, key, _) => AskAsync<BeginRequest, BeginReply>(hsm, new(Session, (ulong)Use.Sign, Cmac, key))),
        // Users and the cluster: only admins change them.
        (Function.CreateUser, In, Ok, In, (hsm, _, creation) =>
            AskAsync<CreateUserRequest, CreateUserReply>(hsm, new($"made{creation}", (ulong)Role.CryptoUser, Password))
        ),
        (Function.PrepareAdmin, Bad, Bad, Bad, (hsm, _, _) =>
            AskAsync<PrepareAdminRequest, PrepareAdminReply>(hsm, new("newcomer", Password, new byte[8], new byte[8]))
        ),
        (Function.CreateAdmin, In, Bad, In, (hsm, _, _) => AskAsync<CreateAdminRequest, CreateAdminReply>(hsm, new("newcomer", new byte[8]))),
        (Function.DeleteUser, In, Bad, In, (hsm, _, _) =>
            AskAsync<DeleteUserRequest, DeleteUserReply>(hsm, new("nobody-of-this-name", (ulong)Role.CryptoUser))
        ),
        (Function.DeleteKeyOwner, In, Bad, In, (hsm, _, _) => AskAsync<DeleteKeyOwnerRequest, DeleteKeyOwnerReply>(hsm, new("nobody-of-this-name", "user"))),
        (Function.ChangePassword, In, Bad, In, (hsm, _, _) =>
            AskAsync<ChangePasswordRequest, ChangePasswordReply>(hsm, new("nobody-of-this-name", (ulong)Role.CryptoUser, Password, false, false))
        ),
        (Function.InitPin, In, Ok, In, (hsm, _, creation) =>
            AskAsync<InitPinRequest, InitPinReply>(hsm, new(Session, System.Text.Encoding.UTF8.GetBytes($"init{creation}:the-password-1")))
        ),
        (Function.InitToken, Never, Never, Never, (hsm, _, _) => AskAsync<InitTokenRequest, InitTokenReply>(hsm, new(Password, "label"u8.ToArray()))),
        (Function.ResetCluster, Never, Never, Never, (hsm, _, _) =>
            AskAsync<ResetClusterRequest, ResetClusterReply>(hsm, new("user:the-password-1"u8.ToArray()))
        ),
        (Function.GetSettings, In, Ok, Ok, (hsm, _, _) => AskAsync<GetSettingsRequest, GetSettingsReply>(hsm, new())),
        (Function.SetSettings, In, Ok, In, (hsm, _, _) => AskAsync<SetSettingsRequest, SetSettingsReply>(hsm, new(true))),
        (Function.RotateClusterKey, In, Ok, In, (hsm, _, _) => AskAsync<RotateClusterKeyRequest, RotateClusterKeyReply>(hsm, new())),
        (Function.PermitRights, In, In, In, (hsm, _, _) => AskAsync<PermitRightsRequest, PermitRightsReply>(hsm, new(""))),
        (Function.ScheduleClusterRotation, In, Bad, In, (hsm, _, _) => AskAsync<ScheduleClusterRotationRequest, ScheduleClusterRotationReply>(hsm, new(3651))),
        (Function.ListRequests, Ok, Ok, Ok, (hsm, _, _) => AskAsync<ListRequestsRequest, ListRequestsReply>(hsm, new())),
        (Function.ApproveRequest, Bad, Bad, Bad, (hsm, _, _) => AskAsync<ApproveRequestRequest, ApproveRequestReply>(hsm, new("", "admin", new byte[64], ""))),
        (Function.RejectRequest, Bad, Bad, Bad, (hsm, _, _) => AskAsync<RejectRequestRequest, RejectRequestReply>(hsm, new("", "admin", new byte[64]))),
        (Function.ReplacePassword, In, Bad, In, (hsm, _, _) =>
            AskAsync<ReplacePasswordRequest, ReplacePasswordReply>(hsm, new("nobody-of-this-name", Password, 60))
        ),
        (Function.GetClusterRotation, Ok, Ok, Ok, (hsm, _, _) => AskAsync<GetClusterRotationRequest, GetClusterRotationReply>(hsm, new())),
        (Function.ListSettings, Ok, Ok, Ok, (hsm, _, _) => AskAsync<ListSettingsRequest, ListSettingsReply>(hsm, new())),
        (Function.ChangeSettings, In, Ok, In, (hsm, _, _) => AskAsync<ChangeSettingsRequest, ChangeSettingsReply>(hsm, new([new("login-age", "off")]))),
        (Function.ListAudit, In, Ok, In, (hsm, _, _) => AskAsync<ListAuditRequest, ListAuditReply>(hsm, new(0))),
        (Function.DescribeUser, In, Ok, In, (hsm, _, _) => AskAsync<DescribeUserRequest, DescribeUserReply>(hsm, new("owner", 0, ""))),
        (Function.ListFormerHsms, In, Ok, In, (hsm, _, _) => AskAsync<ListFormerHsmsRequest, ListFormerHsmsReply>(hsm, new(""))),
        (Function.ReadAudit, In, Obj, In, (hsm, _, _) => AskAsync<ReadAuditRequest, ReadAuditReply>(hsm, new(999, false, 0))),
        (Function.RequestCertificate, In, Ok, In, (hsm, _, _) => AskAsync<RequestCertificateRequest, RequestCertificateReply>(hsm, new())),
        (Function.RequestNextKey, In, Ok, In, (hsm, _, _) => AskAsync<RequestNextKeyRequest, RequestNextKeyReply>(hsm, new())),
        (Function.InstallCertificate, In, Bad, In, (hsm, _, _) => AskAsync<InstallCertificateRequest, InstallCertificateReply>(hsm, new("none", "none"))),
        (Function.RegisterTrustAnchor, In, Bad, In, (hsm, _, _) => AskAsync<RegisterTrustAnchorRequest, RegisterTrustAnchorReply>(hsm, new("none"))),
        (Function.DeregisterTrustAnchor, In, Bad, In, (hsm, _, _) => AskAsync<DeregisterTrustAnchorRequest, DeregisterTrustAnchorReply>(hsm, new(99))),
        (Function.GetMtlsEnforcement, In, Ok, Ok, (hsm, _, _) => AskAsync<GetMtlsEnforcementRequest, GetMtlsEnforcementReply>(hsm, new())),
        (Function.SetMtlsEnforcement, In, No, In, (hsm, _, _) => AskAsync<SetMtlsEnforcementRequest, SetMtlsEnforcementReply>(hsm, new(false))),
        // Approvals and second factors: users manage their own, admins everybody's.
        (Function.BeginQuorumRegistration, In, Ok, Ok, (hsm, _, _) => AskAsync<BeginQuorumRegistrationRequest, BeginQuorumRegistrationReply>(hsm, new())),
        (Function.RegisterQuorumKey, In, Bad, Bad, (hsm, _, _) =>
            AskAsync<RegisterQuorumKeyRequest, RegisterQuorumKeyReply>(hsm, new(new byte[8], new byte[32], new byte[64]))
        ),
        (Function.GenerateQuorumToken, In, Bad, In, (hsm, _, _) =>
            AskAsync<GenerateQuorumTokenRequest, GenerateQuorumTokenReply>(hsm, new((ulong)QuorumService.User))
        ),
        (Function.GenerateQuorumToken, In, In, Obj, (hsm, key, _) =>
            AskAsync<GenerateQuorumTokenRequest, GenerateQuorumTokenReply>(hsm, new((ulong)QuorumService.KeyUsage, key))
        ),
        (Function.GenerateEnrolmentToken, In, Bad, In, (hsm, _, _) =>
            AskAsync<GenerateEnrolmentTokenRequest, GenerateEnrolmentTokenReply>(hsm, new((ulong)ApprovedOperation.EnrolKmsServer, "kms", new byte[32]))
        ),
        (Function.GenerateOperationToken, In, Bad, In, (hsm, _, _) =>
            AskAsync<GenerateOperationTokenRequest, GenerateOperationTokenReply>(hsm, new((ulong)ApprovedOperation.CreateUser, "app", (ulong)Role.CryptoUser))
        ),
        (Function.ApproveQuorumToken, In, Rejected, Rejected, (hsm, _, _) =>
            AskAsync<ApproveQuorumTokenRequest, ApproveQuorumTokenReply>(hsm, new(new byte[32], []))
        ),
        (Function.ListQuorumTokens, In, Ok, Ok, (hsm, _, _) => AskAsync<ListQuorumTokensRequest, ListQuorumTokensReply>(hsm, new())),
        (Function.DeleteQuorumTokens, In, Ok, In, (hsm, _, _) => AskAsync<DeleteQuorumTokensRequest, DeleteQuorumTokensReply>(hsm, new(false))),
        (Function.DeleteQuorumToken, In, Ok, In, (hsm, _, _) =>
            AskAsync<DeleteQuorumTokenRequest, DeleteQuorumTokenReply>(hsm, new("data of an unknown token"u8.ToArray()))
        ),
        (Function.SetQuorumValue, In, Ok, In, (hsm, _, _) => AskAsync<SetQuorumValueRequest, SetQuorumValueReply>(hsm, new((ulong)QuorumService.User, 1))),
        (Function.SetQuorumTimeouts, In, Ok, In, (hsm, _, _) => AskAsync<SetQuorumTimeoutsRequest, SetQuorumTimeoutsReply>(hsm, new(600, 600))),
        (Function.BeginMfaRegistration, In, Bad, In, (hsm, _, _) =>
            AskAsync<BeginMfaRegistrationRequest, BeginMfaRegistrationReply>(hsm, new("nobody-of-this-name", (ulong)Role.CryptoUser))
        ),
        (Function.ChangeMfa, In, Bad, In, (hsm, _, _) =>
            AskAsync<ChangeMfaRequest, ChangeMfaReply>(hsm, new("nobody-of-this-name", (ulong)Role.CryptoUser, false))
        ),
        // The KMS: admins enrol its servers, and only those servers use key tokens.
        (Function.EnrolKmsServer, In, Bad, In, (hsm, _, _) => AskAsync<EnrolKmsServerRequest, EnrolKmsServerReply>(hsm, new("?", new byte[32]))),
        (Function.EnrolKmsServer, In, Ok, In, (hsm, _, _) => AskAsync<EnrolKmsServerRequest, EnrolKmsServerReply>(hsm, new("kms", new byte[32]))),
        (Function.SendReplica, In, Ok, In, (hsm, key, _) => AskAsync<SendReplicaRequest, SendReplicaReply>(hsm, new(key, 0, ""))),
        (Function.ReceiveReplica, In, Bad, In, (hsm, _, _) =>
            AskAsync<ReceiveReplicaRequest, ReceiveReplicaReply>(hsm, new("objects/0000000000000001", new byte[99]))
        ),
        (Function.ListKmsServers, In, Ok, In, (hsm, _, _) => AskAsync<ListKmsServersRequest, ListKmsServersReply>(hsm, new())),
        (Function.RotateKmsKey, In, Bad, In, (hsm, _, _) => AskAsync<RotateKmsKeyRequest, RotateKmsKeyReply>(hsm, new("unknown", new byte[32]))),
        (Function.ScheduleKmsRotation, In, Bad, In, (hsm, _, _) => AskAsync<ScheduleKmsRotationRequest, ScheduleKmsRotationReply>(hsm, new(3651))),
        (Function.ScheduleKmsRotation, In, Ok, In, (hsm, _, _) => AskAsync<ScheduleKmsRotationRequest, ScheduleKmsRotationReply>(hsm, new(0))),
        (Function.GetKmsRotation, In, Ok, In, (hsm, _, _) => AskAsync<GetKmsRotationRequest, GetKmsRotationReply>(hsm, new())),
        (Function.FollowKmsRotation, In, In, In, (hsm, _, _) => AskAsync<FollowKmsRotationRequest, FollowKmsRotationReply>(hsm, new(2))),
        (Function.GetMetadataKeys, In, In, In, (hsm, _, _) => AskAsync<GetMetadataKeysRequest, GetMetadataKeysReply>(hsm, new(2))),
        (Function.ReplaceKmsIdentity, In, In, In, (hsm, _, _) => AskAsync<ReplaceKmsIdentityRequest, ReplaceKmsIdentityReply>(hsm, new(new byte[32]))),
        (Function.WithdrawKmsServer, In, Ok, In, (hsm, _, _) => AskAsync<WithdrawKmsServerRequest, WithdrawKmsServerReply>(hsm, new("kms"))),
        (Function.GetMetadataKey, In, In, In, (hsm, _, _) => AskAsync<GetMetadataKeyRequest, GetMetadataKeyReply>(hsm, new())),
        (Function.MakeKeyToken, In, In, In, (hsm, _, _) =>
            AskAsync<MakeKeyTokenRequest, MakeKeyTokenReply>(hsm, new(Id, Id, "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT"))
        ),
        (Function.SealData, In, In, In, (hsm, _, _) =>
            AskAsync<SealDataRequest, SealDataReply>(hsm, new(Id, Id, new byte[64], Array.Empty<byte>(), new byte[8], 0, false))
        ),
        (Function.SealKeyPair, In, In, In, (hsm, _, _) =>
            AskAsync<SealKeyPairRequest, SealKeyPairReply>(hsm, new(Id, Id, new byte[64], Array.Empty<byte>(), "ECC_NIST_P256", false))
        ),
        (Function.OpenData, In, In, In, (hsm, _, _) =>
            AskAsync<OpenDataRequest, OpenDataReply>(hsm, new(Id, Id, new byte[64], Array.Empty<byte>(), new byte[200]))
        ),
        (Function.ResealData, In, In, In, (hsm, _, _) =>
            AskAsync<ResealDataRequest, ResealDataReply>(
                hsm,
                new(Id, Id, new byte[64], Array.Empty<byte>(), new byte[200], Id, new byte[64], Array.Empty<byte>())
            )
        ),
        (Function.UseKeyToken, In, In, In, (hsm, _, _) =>
            AskAsync<UseKeyTokenRequest, UseKeyTokenReply>(
                hsm,
                new(Id, Id, new byte[64], (ulong)Use.Sign, "ECDSA_SHA_256", false, new byte[8], Array.Empty<byte>())
            )
        ),
        (Function.BeginKeyImport, In, In, In, (hsm, _, _) => AskAsync<BeginKeyImportRequest, BeginKeyImportReply>(hsm, new(Id, Id, "RSA_2048"))),
        (Function.FinishKeyImport, In, In, In, (hsm, _, _) =>
            AskAsync<FinishKeyImportRequest, FinishKeyImportReply>(
                hsm,
                new(Id, Id, new byte[64], "RSAES_OAEP_SHA_256", new byte[256], "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT")
            )
        ),
        (Function.ScheduleKeyEnd, In, In, In, (hsm, _, _) => AskAsync<ScheduleKeyEndRequest, ScheduleKeyEndReply>(hsm, new(Id, Id, 7))),
        (Function.CancelKeyEnd, In, In, In, (hsm, _, _) => AskAsync<CancelKeyEndRequest, CancelKeyEndReply>(hsm, new(Id, Id))),
        (Function.SetKeyEnd, In, In, In, (hsm, _, _) => AskAsync<SetKeyEndRequest, SetKeyEndReply>(hsm, new(Id, Id, 7, 1))),
        (Function.ListKeyEnds, In, In, In, (hsm, _, _) => AskAsync<ListKeyEndsRequest, ListKeyEndsReply>(hsm, new(""))),
        (Function.RenewKeyTokens, In, In, In, (hsm, _, _) => AskAsync<RenewKeyTokensRequest, RenewKeyTokensReply>(hsm, new([new(Id, new byte[64])]))),
        (Function.KeepTokensFrom, In, In, In, (hsm, _, _) => AskAsync<KeepTokensFromRequest, KeepTokensFromReply>(hsm, new(1))),
        (Function.ListTokenEpochs, In, Ok, In, (hsm, _, _) => AskAsync<ListTokenEpochsRequest, ListTokenEpochsReply>(hsm, new())),
        (Function.MakeKeyAddress, In, Ok, In, (hsm, _, _) => AskAsync<MakeKeyAddressRequest, MakeKeyAddressReply>(hsm, new())),
        (Function.EnrolKeyPartner, In, Bad, In, (hsm, _, _) => AskAsync<EnrolKeyPartnerRequest, EnrolKeyPartnerReply>(hsm, new("there", new byte[99]))),
        (Function.WithdrawKeyPartner, In, Bad, In, (hsm, _, _) => AskAsync<WithdrawKeyPartnerRequest, WithdrawKeyPartnerReply>(hsm, new("there"))),
        (Function.ListKeyPartners, In, Ok, In, (hsm, _, _) => AskAsync<ListKeyPartnersRequest, ListKeyPartnersReply>(hsm, new())),
        (Function.SendKeyTokens, In, In, In, (hsm, _, _) =>
            AskAsync<SendKeyTokensRequest, SendKeyTokensReply>(hsm, new(Id, Id, [new(new byte[64])], Array.Empty<byte>(), new byte[99]))
        ),
        (Function.ReceiveKeyTokens, In, In, In, (hsm, _, _) => AskAsync<ReceiveKeyTokensRequest, ReceiveKeyTokensReply>(hsm, new(Id, new byte[99]))),
        // Logins.
        (Function.Activate, No, No, No, (hsm, _, _) => AskAsync<ActivateRequest, ActivateReply>(hsm, new(Password, Password))),
        (Function.RenewTicket, In, Ok, Ok, (hsm, _, _) => AskAsync<RenewTicketRequest, RenewTicketReply>(hsm, new())),
        (Function.SetPin, Pin, Pin, Pin, (hsm, _, _) =>
            AskAsync<SetPinRequest, SetPinReply>(
                hsm,
                new(Session, "nobody-of-this-name:wrong-password"u8.ToArray(), "nobody-of-this-name:the-password-1"u8.ToArray())
            )
        ),
        (Function.BeginMfaLogin, Bad, Bad, Bad, (hsm, _, _) =>
            AskAsync<BeginMfaLoginRequest, BeginMfaLoginReply>(hsm, new((ulong)UserType.User, "nobody-of-this-name"))
        ),
        (Function.LoginWithMfa, Pin, Pin, Pin, (hsm, _, _) =>
            AskAsync<LoginWithMfaRequest, LoginWithMfaReply>(
                hsm,
                new((ulong)UserType.User, "nobody-of-this-name:wrong-password"u8.ToArray(), new byte[32], new byte[64])
            )
        ),
        (Function.LoginForUse, In, Pin, Pin, (hsm, key, _) =>
            AskAsync<LoginForUseRequest, LoginForUseReply>(hsm, new(Session, (ulong)Use.Sign, key, "nobody-of-this-name:wrong-password"u8.ToArray()))
        ),
        (Function.Login, Pin, Pin, Pin, (hsm, _, _) =>
            AskAsync<LoginRequest, LoginReply>(hsm, new((ulong)UserType.User, "nobody-of-this-name:wrong-password"u8.ToArray()))
        ),
        (Function.Logout, In, Ok, Ok, (hsm, _, _) => AskAsync<LogoutRequest, LogoutReply>(hsm, new())),
        // This would end the logins of the whole test, so everybody asks after the logout. RotationTests has the admin.
        (Function.EndLogins, In, In, In, (hsm, _, _) => AskAsync<EndLoginsRequest, EndLoginsReply>(hsm, new())),
        (Function.CloseAllSessions, Ok, Ok, Ok, (hsm, _, _) => AskAsync<CloseAllSessionsRequest, CloseAllSessionsReply>(hsm, new())),
    ];

    // These log only a secret value, a destroyed key or a refusal.
    private static readonly Function[] OnlySometimesLogged = [Function.GetAttributes, Function.Prepare, Function.CancelCreation, Function.ListFormerHsms];

    private static ulong _creations;

    [Fact]
    public async Task Every_function_answers_every_caller_as_listed_in_the_table()
    {
        // Other tests cover the functions by which a connection attaches to its instance.
        Function[] before = [Function.Hello, Function.Attach];
        Assert.Equal(
            Enum.GetValues<Function>().Where(function => (ulong)function < 200).Except(before).Order(),
            Table.Select(row => row.Function).Distinct().Order()
        );

        await using var admin = new HsmClient(hsm.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), TestContext.Current.CancellationToken);
        await admin.CreateUserAsync("owner", Role.CryptoUser, Password, TestContext.Current.CancellationToken);
        await admin.CreateUserAsync("other", Role.CryptoUser, Password, TestContext.Current.CancellationToken);
        await using var owner = new HsmClient(hsm.Options);
        await owner.LoginAsync(UserType.User, "owner", Password, TestContext.Current.CancellationToken);
        await using var session = await owner.OpenSessionAsync(readWrite: true, TestContext.Current.CancellationToken);
        var key = await session.GenerateKeyAsync(
            AesKeyGen,
            [.. Aes, new(0x1, new byte[] { 1 }), new(0x108, new byte[] { 1 })],
            TestContext.Current.CancellationToken
        );

        var wrong = new List<string>();
        foreach (
            var (caller, pin, type, wanted) in new (
                string,
                string?,
                UserType,
                Func<(Function, Rv Nobody, Rv Admin, Rv Other, Func<RawConnection, ulong, ulong, Task>), Rv>
            )[]
            {
                ("nobody", null, UserType.User, row => row.Nobody),
                ("admin", "admin:adminpassword", UserType.So, row => row.Admin),
                ("other", "other:the-password-1", UserType.User, row => row.Other),
            }
        )
        {
            using var connection = await RawConnection.AttachedAsync(hsm.EndPoint);
            await AskAsync<OpenSessionRequest, OpenSessionReply>(connection, new(Session));
            Assert.Equal(0UL, (await connection.ReceiveAsync()).Rv);
            if (pin is not null)
            {
                await AskAsync<LoginRequest, LoginReply>(connection, new((ulong)type, System.Text.Encoding.UTF8.GetBytes(pin)));
                Assert.Equal(0UL, (await connection.ReceiveAsync()).Rv);
            }

            foreach (var row in Table)
            {
                var earlier = ReadEvents().Length;
                await row.AskAsync(connection, key, ++_creations);
                var answered = (Rv)(await connection.ReceiveAsync()).Rv;
                if (answered != wanted(row))
                {
                    wrong.Add($"{row.Function}, {caller}: {answered}, expected {wanted(row)}");
                }

                var (logged, listed) = (ReadEvents()[earlier..], FunctionRights.EventsOf(row.Function));
                if (logged.Except(listed).Any() || (answered is Ok && listed is not [] && logged is [] && !OnlySometimesLogged.Contains(row.Function)))
                {
                    wrong.Add($"{row.Function}, {caller}: logged [{string.Join(", ", logged)}], expected [{string.Join(", ", listed)}]");
                }
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        await session.DestroyObjectAsync(key, TestContext.Current.CancellationToken);
    }

    // An HSM logs the end of an earlier caller's connection at any time.
    private AuditOperation[] ReadEvents() =>
        [
            .. SegmentEntries
                .Of(Path.Combine(hsm.State, "audit"))
                .Select(entry => entry.Event.Operation)
                .Where(operation => operation is not AuditOperation.EndInstance),
        ];

    private static Task AskAsync<TRequest, TReply>(RawConnection hsm, TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> => hsm.SendAsync<TRequest, TReply>(++_creations, request);
}
