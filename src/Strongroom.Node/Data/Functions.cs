using Strongroom.Wire;
using static Strongroom.Node.Data.ServedFunction;

namespace Strongroom.Node.Data;

/// <summary>All functions of the data channel that this HSM serves. For any other function, the answer is CKR_FUNCTION_NOT_SUPPORTED.</summary>
internal static class Functions
{
    private static readonly ServedFunction[] All =
    [
        Immediate<HelloRequest, HelloReply>(Handshake.Hello),
        Immediate<AttachRequest, AttachReply>(Handshake.Attach),
        Immediate<EchoRequest, EchoReply>(Handshake.Echo),
        Deferred<LoginRequest, LoginReply>(LoginFunctions.LoginAsync),
        Deferred<LoginForUseRequest, LoginForUseReply>(LoginFunctions.ConfirmUseAsync),
        Immediate<LogoutRequest, LogoutReply>(LoginFunctions.Logout),
        Immediate<RenewTicketRequest, RenewTicketReply>(LoginFunctions.RenewTicket),
        Deferred<SetPinRequest, SetPinReply>(LoginFunctions.SetPinAsync),
        Deferred<InitPinRequest, InitPinReply>(LoginFunctions.InitPinAsync),
        Immediate<GetTokenInfoRequest, GetTokenInfoReply>(SessionFunctions.GetTokenInfo).FromAnyView(),
        Immediate<GetMechanismsRequest, GetMechanismsReply>(SessionFunctions.GetMechanisms),
        Immediate<OpenSessionRequest, OpenSessionReply>(SessionFunctions.Open),
        Immediate<CloseSessionRequest, CloseSessionReply>(SessionFunctions.Close),
        Immediate<CloseAllSessionsRequest, CloseAllSessionsReply>(SessionFunctions.CloseAll),
        Immediate<GetSessionInfoRequest, GetSessionInfoReply>(SessionFunctions.GetInfo),
        Deferred<CreateObjectRequest, CreateObjectReply>(Objects.CreateAsync),
        Deferred<CopyObjectRequest, CopyObjectReply>(Objects.CopyAsync),
        Deferred<DestroyObjectRequest, DestroyObjectReply>(Objects.DestroyAsync),
        Immediate<GetAttributesRequest, GetAttributesReply>(Objects.GetAttributes, (exchange, request) => exchange.Awaits(request.Handle)),
        Deferred<SetAttributesRequest, SetAttributesReply>(Objects.SetAttributesAsync),
        Immediate<FindObjectsRequest, FindObjectsReply>(Objects.Find, (exchange, _) => exchange.AwaitsAll()),
        Deferred<SearchKeysRequest, SearchKeysReply>(KeySearches.SearchAsync),
        Immediate<GetObjectSizeRequest, GetObjectSizeReply>(Objects.GetSize, (exchange, request) => exchange.Awaits(request.Handle)),
        Deferred<GenerateKeyRequest, GenerateKeyReply>(Keys.GenerateAsync),
        Deferred<GenerateKeyPairRequest, GenerateKeyPairReply>(Keys.GeneratePairAsync),
        Immediate<WrapKeyRequest, WrapKeyReply>(Keys.Wrap, (exchange, request) => exchange.Awaits(request.WrappingKey, request.Key)),
        Deferred<UnwrapKeyRequest, UnwrapKeyReply>(Keys.UnwrapAsync),
        Deferred<DeriveKeyRequest, DeriveKeyReply>(Keys.DeriveAsync),
        Deferred<EncapsulateKeyRequest, EncapsulateKeyReply>(Keys.EncapsulateAsync),
        Deferred<DecapsulateKeyRequest, DecapsulateKeyReply>(Keys.DecapsulateAsync),
        Deferred<ShareKeyRequest, ShareKeyReply>(Sharing.ShareAsync),
        Deferred<UnshareKeyRequest, UnshareKeyReply>(Sharing.UnshareAsync),
        Immediate<GetKeyInfoRequest, GetKeyInfoReply>(Sharing.GetInfo, (exchange, request) => exchange.Awaits(request.Key)),
        Immediate<GetKeyTimesRequest, GetKeyTimesReply>(Sharing.GetTimes, (exchange, request) => exchange.Awaits(request.Key)),
        Immediate<PrepareRequest, PrepareReply>(Operations.Prepare, (exchange, request) => exchange.Awaits(request.Key)),
        Immediate<PerformRequest, PerformReply>(Operations.Perform, (exchange, request) => exchange.Awaits(request.Key)),
        Immediate<PerformForRequest, PerformForReply>(Operations.PerformFor, (exchange, request) => exchange.Awaits(request.Key)),
        Immediate<BeginRequest, BeginReply>(Operations.Begin, (exchange, request) => exchange.Awaits(request.Key)),
        Immediate<UpdateRequest, UpdateReply>(Operations.Update),
        Immediate<FinishRequest, FinishReply>(Operations.Finish),
        Immediate<CancelRequest, CancelReply>(Operations.Cancel),
        Roomy<GenerateRandomRequest, GenerateRandomReply>(Operations.GenerateRandom, request => (int)Math.Min(request.Length, Operations.MostRandomBytes)),
        Immediate<SeedRandomRequest, SeedRandomReply>(Operations.SeedRandom),
        Deferred<ActivateRequest, ActivateReply>(Users.ActivateAsync),
        Deferred<CreateUserRequest, CreateUserReply>(Users.CreateAsync),
        Deferred<DeleteUserRequest, DeleteUserReply>(Users.DeleteAsync),
        Deferred<DeleteKeyOwnerRequest, DeleteKeyOwnerReply>(Users.DeleteOwnerAsync),
        Deferred<ChangePasswordRequest, ChangePasswordReply>(Users.ChangePasswordAsync),
        Immediate<ListUsersRequest, ListUsersReply>(Users.List),
        Immediate<GetClusterInfoRequest, GetClusterInfoReply>(Users.GetClusterInfo).FromAnyView(),
        Immediate<GetHealthRequest, GetHealthReply>(Health.Get).FromAnyView(),
        Immediate<GetFullDisksRequest, GetFullDisksReply>(Health.GetFullDisks).FromAnyView(),
        Deferred<GetClusterHealthRequest, GetClusterHealthReply>(Health.GetOfClusterAsync).FromAnyView(),
        Deferred<GetEarlierGcmUseRequest, GetEarlierGcmUseReply>(Health.GetEarlierGcmUseAsync).FromAnyView(),
        Immediate<GetFipsModuleRequest, GetFipsModuleReply>(Health.GetFipsModule).FromAnyView(),
        Deferred<GetQuoteRequest, GetQuoteReply>(Quotes.GetAsync).FromAnyView(),
        Immediate<GetStoreMembersRequest, GetStoreMembersReply>(Health.GetStoreMembers).FromAnyView(),
        Immediate<ListHsmsRequest, ListHsmsReply>(Health.ListHsms).FromAnyView(),
        Deferred<CompareHeadsRequest, CompareHeadsReply>(Heads.CompareAsync).FromAnyView(),
        Deferred<AttestKeyRequest, AttestKeyReply>(Certificates.AttestAsync),
        Immediate<RequestCertificateRequest, RequestCertificateReply>(Certificates.Request),
        Deferred<RequestNextKeyRequest, RequestNextKeyReply>(Certificates.RequestNextKeyAsync),
        Deferred<InstallCertificateRequest, InstallCertificateReply>(Certificates.InstallAsync),
        Immediate<GetSettingsRequest, GetSettingsReply>(Settings.Get),
        Deferred<SetSettingsRequest, SetSettingsReply>(Settings.SetAsync),
        Immediate<ListSettingsRequest, ListSettingsReply>(Settings.List),
        Deferred<ChangeSettingsRequest, ChangeSettingsReply>(Settings.ChangeAsync),
        Immediate<BeginQuorumRegistrationRequest, BeginQuorumRegistrationReply>(Approvals.BeginRegistration),
        Deferred<RegisterQuorumKeyRequest, RegisterQuorumKeyReply>(Approvals.RegisterKeyAsync),
        Immediate<GenerateQuorumTokenRequest, GenerateQuorumTokenReply>(Approvals.Generate),
        Immediate<GenerateOperationTokenRequest, GenerateOperationTokenReply>(Approvals.GenerateForOperation),
        Deferred<ApproveQuorumTokenRequest, ApproveQuorumTokenReply>(Approvals.ApproveAsync),
        Immediate<ListQuorumTokensRequest, ListQuorumTokensReply>(Approvals.List),
        Immediate<DeleteQuorumTokensRequest, DeleteQuorumTokensReply>(Approvals.Delete),
        Immediate<GetQuorumSettingsRequest, GetQuorumSettingsReply>(Approvals.GetSettings),
        Deferred<SetQuorumValueRequest, SetQuorumValueReply>(Approvals.SetValueAsync),
        Deferred<SetQuorumTimeoutsRequest, SetQuorumTimeoutsReply>(Approvals.SetTimeoutsAsync),
        Immediate<BeginMfaLoginRequest, BeginMfaLoginReply>(MultiFactor.BeginLogin),
        Deferred<LoginWithMfaRequest, LoginWithMfaReply>(MultiFactor.LoginAsync),
        Immediate<BeginMfaRegistrationRequest, BeginMfaRegistrationReply>(MultiFactor.BeginRegistration),
        Deferred<ChangeMfaRequest, ChangeMfaReply>(MultiFactor.ChangeAsync),
        Deferred<RegisterTrustAnchorRequest, RegisterTrustAnchorReply>(Mtls.RegisterAsync),
        Deferred<DeregisterTrustAnchorRequest, DeregisterTrustAnchorReply>(Mtls.DeregisterAsync),
        Immediate<ListTrustAnchorsRequest, ListTrustAnchorsReply>(Mtls.List),
        Immediate<GetMtlsEnforcementRequest, GetMtlsEnforcementReply>(Mtls.GetEnforcement),
        Deferred<SetMtlsEnforcementRequest, SetMtlsEnforcementReply>(Mtls.SetEnforcementAsync),
        Deferred<EnrolKmsServerRequest, EnrolKmsServerReply>(KmsServers.EnrolAsync),
        Deferred<WithdrawKmsServerRequest, WithdrawKmsServerReply>(KmsServers.WithdrawAsync),
        Immediate<SendReplicaRequest, SendReplicaReply>(Replicas.Send),
        Deferred<ReceiveReplicaRequest, ReceiveReplicaReply>(Replicas.ReceiveAsync),
        Immediate<ListKmsServersRequest, ListKmsServersReply>(KmsServers.List),
        Immediate<GetMetadataKeyRequest, GetMetadataKeyReply>(KeyTokens.GetMetadataKey),
        Deferred<MakeKeyTokenRequest, MakeKeyTokenReply>(KeyTokens.MakeAsync),
        Immediate<SealDataRequest, SealDataReply>(KeyTokens.Seal),
        Deferred<SealKeyPairRequest, SealKeyPairReply>(KeyTokens.SealPairAsync),
        Immediate<OpenDataRequest, OpenDataReply>(KeyTokens.Open),
        Immediate<ResealDataRequest, ResealDataReply>(KeyTokens.Reseal),
        Immediate<UseKeyTokenRequest, UseKeyTokenReply>(KeyTokens.Use),
        Deferred<BeginKeyImportRequest, BeginKeyImportReply>(KeyTokens.BeginImportAsync),
        Deferred<FinishKeyImportRequest, FinishKeyImportReply>(KeyTokens.FinishImportAsync),
        Immediate<RenewKeyTokensRequest, RenewKeyTokensReply>(KeyTokens.Renew),
        Deferred<ScheduleKeyEndRequest, ScheduleKeyEndReply>(KeyTokens.ScheduleEndAsync),
        Deferred<CancelKeyEndRequest, CancelKeyEndReply>(KeyTokens.CancelEndAsync),
        Deferred<SetKeyEndRequest, SetKeyEndReply>(KeyTokens.SetEndAsync),
        Immediate<ListKeyEndsRequest, ListKeyEndsReply>(KeyTokens.ListEnds),
        Deferred<KeepTokensFromRequest, KeepTokensFromReply>(KeyTokens.KeepFromAsync),
        Immediate<ListTokenEpochsRequest, ListTokenEpochsReply>(KmsServers.ListEpochs),
        Immediate<MakeKeyAddressRequest, MakeKeyAddressReply>(KeyPartners.MakeAddress),
        Deferred<EnrolKeyPartnerRequest, EnrolKeyPartnerReply>(KeyPartners.EnrolAsync),
        Deferred<WithdrawKeyPartnerRequest, WithdrawKeyPartnerReply>(KeyPartners.WithdrawAsync),
        Immediate<ListKeyPartnersRequest, ListKeyPartnersReply>(KeyPartners.List),
        Deferred<SendKeyTokensRequest, SendKeyTokensReply>(KeyPartners.SendAsync),
        Deferred<ReceiveKeyTokensRequest, ReceiveKeyTokensReply>(KeyPartners.ReceiveAsync),
        Deferred<ListAuditRequest, ListAuditReply>(AuditReading.ListAsync),
        Deferred<ReadAuditRequest, ReadAuditReply>(AuditReading.ReadAsync),
    ];

    private static readonly ServedFunction?[] ByNumber = Index();

    /// <summary>Returns the function with this number, or null.</summary>
    public static ServedFunction? Find(Function number) => (ulong)number < (ulong)ByNumber.Length ? ByNumber[(int)number] : null;

    private static ServedFunction?[] Index()
    {
        var table = new ServedFunction?[(int)All.Max(f => f.Function) + 1];
        foreach (var function in All)
        {
            table[(int)function.Function] = function;
        }

        return table;
    }
}
