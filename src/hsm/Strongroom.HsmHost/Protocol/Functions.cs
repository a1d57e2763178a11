using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Mechanisms.Rsa;
using static Strongroom.HsmHost.Protocol.ServedFunction;

namespace Strongroom.HsmHost.Protocol;

/// <summary>All functions of the data channel that this HSM serves. For any other function, the answer is CKR_FUNCTION_NOT_SUPPORTED.</summary>
internal static class Functions
{
    private static readonly ServedFunction[] All =
    [
        Immediate<HelloRequest, HelloReply>(Handshake.Hello),
        Immediate<AttachRequest, AttachReply>(Handshake.Attach),
        Immediate<EchoRequest, EchoReply>(Handshake.Echo),
        Immediate<ConnectLocalSocketRequest, ConnectLocalSocketReply>(LocalSockets.Connect),
        Immediate<MoveToLocalSocketRequest, MoveToLocalSocketReply>(LocalSockets.Move),
        Deferred<GetLostReplyRequest, GetLostReplyReply>(Repeats.GetLostReplyAsync).EvenWithoutStore(),
        Deferred<LoginRequest, LoginReply>(LoginFunctions.LoginAsync),
        Deferred<LoginForUseRequest, LoginForUseReply>(LoginFunctions.ConfirmUseAsync),
        Immediate<LogoutRequest, LogoutReply>(LoginFunctions.Logout),
        Immediate<RenewTicketRequest, RenewTicketReply>(LoginFunctions.RenewTicket),
        Deferred<SetPinRequest, SetPinReply>(LoginFunctions.SetPinAsync),
        Deferred<InitPinRequest, InitPinReply>(LoginFunctions.InitPinAsync),
        Deferred<InitTokenRequest, InitTokenReply>(LoginFunctions.InitTokenAsync),
        Deferred<ResetClusterRequest, ResetClusterReply>(LoginFunctions.ResetClusterAsync),
        Immediate<GetTokenInfoRequest, GetTokenInfoReply>(SessionFunctions.GetTokenInfo).EvenWithoutStore(),
        Immediate<GetMechanismsRequest, GetMechanismsReply>(SessionFunctions.GetMechanisms),
        Immediate<OpenSessionRequest, OpenSessionReply>(SessionFunctions.Open),
        Immediate<CloseSessionRequest, CloseSessionReply>(SessionFunctions.Close),
        Immediate<CloseAllSessionsRequest, CloseAllSessionsReply>(SessionFunctions.CloseAll),
        Immediate<GetSessionInfoRequest, GetSessionInfoReply>(SessionFunctions.GetInfo),
        Deferred<CreateObjectRequest, CreateObjectReply>(Objects.CreateAsync),
        Deferred<CopyObjectRequest, CopyObjectReply>(Objects.CopyAsync),
        Deferred<DestroyObjectRequest, DestroyObjectReply>(Objects.DestroyAsync),
        Immediate<GetAttributesRequest, GetAttributesReply>(Objects.GetAttributes, (exchange, request) => exchange.DeferIfUnknown(request.Handle)),
        Immediate<PrefetchAttributesRequest, PrefetchAttributesReply>(Objects.Prefetch),
        Deferred<SetAttributesRequest, SetAttributesReply>(Objects.SetAttributesAsync),
        Immediate<FindObjectsRequest, FindObjectsReply>(Objects.Find, (exchange, _) => exchange.DeferUntilCaughtUp()),
        Deferred<SearchKeysRequest, SearchKeysReply>(KeySearches.Search),
        Immediate<GetObjectSizeRequest, GetObjectSizeReply>(Objects.GetSize, (exchange, request) => exchange.DeferIfUnknown(request.Handle)),
        Deferred<GenerateKeyRequest, GenerateKeyReply>(Keys.GenerateAsync),
        Deferred<GenerateKeyPairRequest, GenerateKeyPairReply>(Keys.GeneratePairAsync, request => IsRsa(request.Mechanism)),
        Deferred<GenerateUniqueKeyRequest, GenerateUniqueKeyReply>(Keys.GenerateUniqueAsync, request => IsRsa(request.Mechanism)),
        Deferred<CancelCreationRequest, CancelCreationReply>(Objects.CancelCreationAsync),
        Immediate<DeriveSecretRequest, DeriveSecretReply>(Keys.DeriveSecret, (exchange, request) =>
            exchange.DeferIfUnknown(request.BaseKey) || exchange.DeferIfSlow(request.BaseKey)
        ),
        Immediate<WrapKeyRequest, WrapKeyReply>(Keys.Wrap, (exchange, request) => exchange.DeferIfUnknown(request.WrappingKey, request.Key)),
        Deferred<UnwrapKeyRequest, UnwrapKeyReply>(Keys.UnwrapAsync),
        Deferred<DeriveKeyRequest, DeriveKeyReply>(Keys.DeriveAsync),
        Deferred<EncapsulateKeyRequest, EncapsulateKeyReply>(Keys.EncapsulateAsync),
        Deferred<DecapsulateKeyRequest, DecapsulateKeyReply>(Keys.DecapsulateAsync),
        Deferred<ShareKeyRequest, ShareKeyReply>(Sharing.ShareAsync),
        Deferred<UnshareKeyRequest, UnshareKeyReply>(Sharing.UnshareAsync),
        Immediate<GetKeyInfoRequest, GetKeyInfoReply>(Sharing.GetInfo, (exchange, request) => exchange.DeferIfUnknown(request.Key)),
        Immediate<GetKeyTimesRequest, GetKeyTimesReply>(Sharing.GetTimes, (exchange, request) => exchange.DeferIfUnknown(request.Key)),
        Immediate<PrepareRequest, PrepareReply>(Operations.Prepare, (exchange, request) => exchange.DeferIfUnknown(request.Key)),
        Immediate<PerformRequest, PerformReply>(Operations.Perform, (exchange, request) =>
            exchange.DeferIfUnknown(request.Key) || exchange.DeferIfSlow(request.Key)
        ),
        Immediate<PerformForRequest, PerformForReply>(Operations.PerformFor, (exchange, request) =>
            exchange.DeferIfUnknown(request.Key) || exchange.DeferIfSlow(request.Key)
        ),
        Immediate<BeginRequest, BeginReply>(Operations.Begin, (exchange, request) => exchange.DeferIfUnknown(request.Key)),
        Immediate<UpdateRequest, UpdateReply>(Operations.Update),
        Immediate<FinishRequest, FinishReply>(Operations.Finish, (exchange, request) => exchange.DeferIfSlow(Operations.KeyOf(exchange, request))),
        Immediate<CancelRequest, CancelReply>(Operations.Cancel),
        WithLongReply<GenerateRandomRequest, GenerateRandomReply>(Operations.GenerateRandom, request =>
            (int)Math.Min(request.Length, Operations.MaxRandomBytes)
        ),
        Immediate<SeedRandomRequest, SeedRandomReply>(Operations.SeedRandom),
        Deferred<ActivateRequest, ActivateReply>(Users.ActivateAsync),
        Deferred<CreateUserRequest, CreateUserReply>(Users.CreateAsync),
        Deferred<DeleteUserRequest, DeleteUserReply>(Users.DeleteAsync),
        Deferred<DeleteKeyOwnerRequest, DeleteKeyOwnerReply>(Users.DeleteOwnerAsync),
        Deferred<ChangePasswordRequest, ChangePasswordReply>(Users.ChangePasswordAsync),
        Deferred<ReplacePasswordRequest, ReplacePasswordReply>(Users.ReplacePasswordAsync),
        Deferred<DescribeUserRequest, DescribeUserReply>(Users.Describe),
        Deferred<PrepareAdminRequest, PrepareAdminReply>(Users.PrepareAdmin),
        Deferred<CreateAdminRequest, CreateAdminReply>(Users.CreateAdminAsync),
        Listing<ListUsersRequest, ListUsersReply>(Users.List),
        Immediate<GetClusterInfoRequest, GetClusterInfoReply>(Users.GetClusterInfo).EvenWithoutStore(),
        Immediate<GetHealthRequest, GetHealthReply>(Health.Get).EvenWithoutStore(),
        Immediate<GetFullDisksRequest, GetFullDisksReply>(Health.GetFullDisks).EvenWithoutStore(),
        Deferred<GetClusterHealthRequest, GetClusterHealthReply>(Health.GetClusterHealthAsync).EvenWithoutStore(),
        Deferred<GetEarlierGcmUseRequest, GetEarlierGcmUseReply>(Health.GetEarlierGcmUseAsync).EvenWithoutStore(),
        Immediate<ProbeRequest, ProbeReply>(Health.Probe),
        Immediate<GetFipsModuleRequest, GetFipsModuleReply>(Health.GetFipsModule).EvenWithoutStore(),
        Deferred<GetQuoteRequest, GetQuoteReply>(Quotes.GetAsync).EvenWithoutStore(),
        Deferred<GetTpmCertificateRequest, GetTpmCertificateReply>(Quotes.GetCertificateAsync),
        Deferred<OpenTpmChallengeRequest, OpenTpmChallengeReply>(Quotes.OpenChallengeAsync),
        Deferred<ZeroizeAsAdminRequest, ZeroizeAsAdminReply>(ZeroizeAsync),
        Immediate<GetStoreMembersRequest, GetStoreMembersReply>(Health.GetStoreMembers).EvenWithoutStore(),
        Immediate<ListHsmsRequest, ListHsmsReply>(Health.ListHsms).EvenWithoutStore(),
        Deferred<CompareHeadsRequest, CompareHeadsReply>(Health.CompareHeadsAsync).EvenWithoutStore(),
        Deferred<AttestKeyRequest, AttestKeyReply>(Certificates.Attest),
        Immediate<RequestCertificateRequest, RequestCertificateReply>(Certificates.Request),
        Immediate<GetClusterTrustRequest, GetClusterTrustReply>(Certificates.GetTrust),
        Deferred<RequestNextKeyRequest, RequestNextKeyReply>(Certificates.RequestNextKeyAsync),
        Deferred<InstallCertificateRequest, InstallCertificateReply>(Certificates.InstallAsync),
        Immediate<GetSettingsRequest, GetSettingsReply>(Settings.Get),
        Deferred<SetSettingsRequest, SetSettingsReply>(Settings.SetAsync),
        Deferred<RotateClusterKeyRequest, RotateClusterKeyReply>(ClusterRotation.RotateAsync),
        Deferred<EndLoginsRequest, EndLoginsReply>(ClusterRotation.EndLoginsAsync),
        Deferred<ScheduleClusterRotationRequest, ScheduleClusterRotationReply>(ClusterRotation.ScheduleAsync),
        Listing<GetClusterRotationRequest, GetClusterRotationReply>(ClusterRotation.Get),
        Listing<ListSettingsRequest, ListSettingsReply>(Settings.List),
        Deferred<ChangeSettingsRequest, ChangeSettingsReply>(Settings.ChangeAsync),
        Immediate<BeginQuorumRegistrationRequest, BeginQuorumRegistrationReply>(Approvals.BeginRegistration),
        Deferred<RegisterQuorumKeyRequest, RegisterQuorumKeyReply>(Approvals.RegisterKeyAsync),
        Immediate<GenerateQuorumTokenRequest, GenerateQuorumTokenReply>(Approvals.Generate),
        Immediate<GenerateOperationTokenRequest, GenerateOperationTokenReply>(Approvals.GenerateForOperation),
        Immediate<GenerateEnrolmentTokenRequest, GenerateEnrolmentTokenReply>(Approvals.GenerateForEnrolment),
        Deferred<ApproveQuorumTokenRequest, ApproveQuorumTokenReply>(Approvals.Approve),
        Deferred<ListRequestsRequest, ListRequestsReply>(PendingRequests.ListAsync),
        Deferred<ApproveRequestRequest, ApproveRequestReply>(PendingRequests.ApproveAsync),
        Deferred<RejectRequestRequest, RejectRequestReply>(PendingRequests.RejectAsync),
        Immediate<ListQuorumTokensRequest, ListQuorumTokensReply>(Approvals.List),
        Immediate<DeleteQuorumTokensRequest, DeleteQuorumTokensReply>(Approvals.Delete),
        Immediate<DeleteQuorumTokenRequest, DeleteQuorumTokenReply>(Approvals.DeleteOne),
        Listing<GetQuorumSettingsRequest, GetQuorumSettingsReply>(Approvals.GetSettings),
        Deferred<SetQuorumValueRequest, SetQuorumValueReply>(Approvals.SetValueAsync),
        Deferred<SetQuorumTimeoutsRequest, SetQuorumTimeoutsReply>(Approvals.SetTimeoutsAsync),
        Immediate<BeginMfaLoginRequest, BeginMfaLoginReply>(MultiFactor.BeginLogin),
        Deferred<LoginWithMfaRequest, LoginWithMfaReply>(MultiFactor.LoginAsync),
        Immediate<BeginMfaRegistrationRequest, BeginMfaRegistrationReply>(MultiFactor.BeginRegistration),
        Deferred<ChangeMfaRequest, ChangeMfaReply>(MultiFactor.ChangeAsync),
        Deferred<RegisterTrustAnchorRequest, RegisterTrustAnchorReply>(Mtls.RegisterAsync),
        Deferred<DeregisterTrustAnchorRequest, DeregisterTrustAnchorReply>(Mtls.DeregisterAsync),
        Listing<ListTrustAnchorsRequest, ListTrustAnchorsReply>(Mtls.List),
        Listing<GetMtlsEnforcementRequest, GetMtlsEnforcementReply>(Mtls.GetEnforcement),
        Deferred<SetMtlsEnforcementRequest, SetMtlsEnforcementReply>(Mtls.SetEnforcementAsync),
        Deferred<EnrolKmsServerRequest, EnrolKmsServerReply>(KmsServers.EnrolAsync),
        Deferred<WithdrawKmsServerRequest, WithdrawKmsServerReply>(KmsServers.WithdrawAsync),
        Deferred<SendReplicaRequest, SendReplicaReply>(Replicas.SendAsync),
        Deferred<ReceiveReplicaRequest, ReceiveReplicaReply>(Replicas.ReceiveAsync),
        Listing<ListKmsServersRequest, ListKmsServersReply>(KmsServers.List),
        Immediate<GetMetadataKeyRequest, GetMetadataKeyReply>(KeyTokens.GetMetadataKey),
        Deferred<RotateKmsKeyRequest, RotateKmsKeyReply>(KmsRotation.BeginAsync),
        Deferred<ScheduleKmsRotationRequest, ScheduleKmsRotationReply>(KmsRotation.ScheduleAsync),
        Listing<GetKmsRotationRequest, GetKmsRotationReply>(KmsRotation.Get),
        Deferred<PermitRightsRequest, PermitRightsReply>(KmsServers.PermitRightsAsync),
        Deferred<FollowKmsRotationRequest, FollowKmsRotationReply>(KmsRotation.FollowAsync),
        Immediate<GetMetadataKeysRequest, GetMetadataKeysReply>(KmsRotation.GetKeys),
        Deferred<ReplaceKmsIdentityRequest, ReplaceKmsIdentityReply>(KmsRotation.ReplaceIdentityAsync),
        Deferred<MakeKeyTokenRequest, MakeKeyTokenReply>(KeyTokens.Make, request => IsRsa(request.Spec)),
        Immediate<SealDataRequest, SealDataReply>(KeyTokens.Seal),
        Deferred<SealKeyPairRequest, SealKeyPairReply>(KeyTokens.SealPair, request => IsRsa(request.Spec)),
        Immediate<OpenDataRequest, OpenDataReply>(KeyTokens.Open),
        Immediate<ResealDataRequest, ResealDataReply>(KeyTokens.Reseal),
        Immediate<UseKeyTokenRequest, UseKeyTokenReply>(KeyTokens.Use, (exchange, request) =>
            !request.Algorithm.StartsWith("HMAC", StringComparison.Ordinal) && exchange.DeferIfSlow(request.Key)
        ),
        Deferred<BeginKeyImportRequest, BeginKeyImportReply>(KeyTokens.BeginImport, request => IsRsa(request.WrappingSpec)),
        Deferred<FinishKeyImportRequest, FinishKeyImportReply>(KeyTokens.FinishImport),
        Immediate<RenewKeyTokensRequest, RenewKeyTokensReply>(KeyTokens.Renew),
        Deferred<ScheduleKeyEndRequest, ScheduleKeyEndReply>(KeyTokens.ScheduleEndAsync),
        Deferred<CancelKeyEndRequest, CancelKeyEndReply>(KeyTokens.CancelEndAsync),
        Deferred<SetKeyEndRequest, SetKeyEndReply>(KeyTokens.SetEndAsync),
        Immediate<ListKeyEndsRequest, ListKeyEndsReply>(KeyTokens.ListEnds),
        Deferred<KeepTokensFromRequest, KeepTokensFromReply>(KeyTokens.KeepFromAsync),
        Listing<ListTokenEpochsRequest, ListTokenEpochsReply>(KmsServers.ListEpochs),
        Immediate<MakeKeyAddressRequest, MakeKeyAddressReply>(KeyPartners.MakeAddress),
        Deferred<EnrolKeyPartnerRequest, EnrolKeyPartnerReply>(KeyPartners.EnrolAsync),
        Deferred<WithdrawKeyPartnerRequest, WithdrawKeyPartnerReply>(KeyPartners.WithdrawAsync),
        Listing<ListKeyPartnersRequest, ListKeyPartnersReply>(KeyPartners.List),
        Deferred<SendKeyTokensRequest, SendKeyTokensReply>(KeyPartners.Send),
        Deferred<ReceiveKeyTokensRequest, ReceiveKeyTokensReply>(KeyPartners.Receive),
        Deferred<ListAuditRequest, ListAuditReply>(AuditReading.ListAsync),
        Deferred<ReadAuditRequest, ReadAuditReply>(AuditReading.Read),
        Deferred<ListFormerHsmsRequest, ListFormerHsmsReply>(AuditReading.ListFormer),
    ];

    private static readonly ServedFunction?[] ByNumber = IndexByNumber();

    public static ServedFunction? Find(Function number) => (ulong)number < (ulong)ByNumber.Length ? ByNumber[(int)number] : null;

    private static ServedFunction?[] IndexByNumber()
    {
        var table = new ServedFunction?[(int)All.Max(f => f.Function) + 1];
        foreach (var served in All)
        {
            table[(int)served.Function] = served;
        }

        return table;
    }

    private static ValueTask<Outcome<ZeroizeAsAdminReply>> ZeroizeAsync(Exchange exchange, ZeroizeAsAdminRequest request, CancellationToken cancel) =>
        exchange.Module.Zeroization.RunAsync(exchange.Caller, request.Hsm, mandate => exchange.Peer.Hsm.Zeroize(exchange.Caller, mandate, cancel));

    private static bool IsRsa(string spec) => spec.StartsWith("RSA_", StringComparison.Ordinal);

    private static bool IsRsa(WireMechanism mechanism) => MechanismCatalog.Find(mechanism.Number) is RsaPkcsKeyPairGen;
}
