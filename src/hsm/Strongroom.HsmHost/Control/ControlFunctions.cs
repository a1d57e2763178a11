using Strongroom.Hsm.Authentication;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Protocol;
using static Strongroom.HsmHost.Control.ControlFunction;

namespace Strongroom.HsmHost.Control;

/// <summary>All functions of the control channel. None of them can use a key.</summary>
internal static class ControlFunctions
{
    private static readonly Cause WrongPassphrase = new(Rv.PinIncorrect, "the passphrase is wrong, or root.sealed was changed");

    private static readonly Cause WrongPresentSecret = new(Rv.PinIncorrect, "the root of trust was not changed: the present passphrase or shares are wrong");

    private static readonly Cause WrongBackupSecret = new(
        Rv.PinIncorrect,
        "the backup can't be decrypted: the passphrase is wrong, or it is not the root.key of the HSM that made it"
    );

    private static readonly Dictionary<Function, ControlFunction> All = new ControlFunction[]
    {
        Of<DescribeHsmRequest, DescribeHsmReply>(async (hsm, _, cancel) => await hsm.DescribeAsync(cancel)),
        Of<GetHsmReportRequest, GetHsmReportReply>(async (hsm, _, cancel) => await hsm.ReportAsync(cancel)),
        Of<GetIdentityRequestsRequest, GetIdentityRequestsReply>(
            async (hsm, _, cancel) => new GetIdentityRequestsReply(await hsm.Creation.GetIdentityRequestAsync(cancel))
        ),
        WithEmptyReply<InstallIdentityRequest, InstallIdentityReply>(
            (hsm, request, cancel) => hsm.Creation.InstallIdentityAsync(request.Owner, request.Manufacturer, cancel)
        ),
        Of<CreateClusterRequest, CreateClusterReply>(
            async (hsm, request, cancel) => new CreateClusterReply(await hsm.Creation.CreateClusterAsync(request.Cluster, request.Mode, cancel))
        ),
        Of<GetCertificatesRequest, GetCertificatesReply>(async (hsm, _, cancel) => await hsm.Creation.GetCertificatesAsync(cancel)),
        WithEmptyReply<InitializeRequest, InitializeReply>(
            (hsm, request, cancel) => hsm.Creation.InitializeAsync(request.SignedCert, request.TrustAnchor, cancel)
        ),
        Of<UnsealRequest, UnsealReply>(
            async (hsm, request, cancel) => await hsm.Unsealing.UnsealAsync(request.Passphrase, cancel) ? new UnsealReply() : WrongPassphrase
        ),
        Of<GiveShareRequest, GiveShareReply>(async (hsm, request, cancel) => await hsm.Unsealing.GiveShareAsync(request.Share, cancel)),
        Of<SetRootOfTrustRequest, SetRootOfTrustReply>(
            async (hsm, request, cancel) => await hsm.RootOfTrust.SetAsync(request, cancel) is { } changed ? changed : WrongPresentSecret
        ),
        Of<SetExternalRootRequest, SetExternalRootReply>(
            async (hsm, request, cancel) =>
                await hsm.RootOfTrust.SetAsync(request, cancel) is { } changed
                    ? new SetExternalRootReply(changed.Description, changed.Warning)
                    : WrongPresentSecret
        ),
        WithEmptyReply<ZeroizeRequest, ZeroizeReply>((hsm, request, _) => hsm.Zeroizing.ZeroizeAsync(request.Hsm, request.Reason.ReplaceLineEndings(" "))),
        Of<BackupRequest, BackupReply>(
            async (hsm, request, cancel) =>
            {
                var made = await hsm.Backups.BackupAsync(request.Path, kms: null, cancel);
                return new BackupReply(made.Records, made.Epoch, made.Sequence, made.Bytes);
            }
        ),
        Of<BackupWithKmsRequest, BackupWithKmsReply>(
            async (hsm, request, cancel) => await hsm.Backups.BackupAsync(request.Path, new KmsSource(request.KmsStore, request.Files), cancel)
        ),
        Of<RestoreRequest, RestoreReply>(
            async (hsm, request, cancel) =>
                await hsm.Backups.RestoreAsync(request.Path, request.Passphrase, request.RootKeyFile, kms: null, cancel)
                    ? new RestoreReply()
                    : WrongBackupSecret
        ),
        Of<RestoreWithKmsRequest, RestoreWithKmsReply>(
            async (hsm, request, cancel) =>
                await hsm.Backups.RestoreAsync(request.Path, request.Passphrase, request.RootKeyFile, new KmsTarget(request.KmsStore, request.Folder), cancel)
                    ? new RestoreWithKmsReply()
                    : WrongBackupSecret
        ),
        Of<AcceptStoreRequest, AcceptStoreReply>(async (hsm, request, cancel) => await hsm.Acceptance.AcceptStoreAsync(CredentialsOf(request.Words), cancel)),
        Of<AcceptStoreAndWaiveRequest, AcceptStoreAndWaiveReply>(
            async (hsm, request, cancel) =>
            {
                var outcome = await hsm.Acceptance.AcceptStoreAsync(CredentialsOf(request.Words), cancel, waivesFipsProvider: true);
                return outcome.Map(accepted => new AcceptStoreAndWaiveReply(accepted.Epoch, accepted.Sequence, accepted.NewEpoch));
            }
        ),
        Of<RequestMembershipRequest, RequestMembershipReply>(
            async (hsm, request, cancel) => new RequestMembershipReply(await hsm.Membership.CreateApplicationAsync(request.Cluster, cancel))
        ),
        Of<AdmitHsmRequest, AdmitHsmReply>(
            async (hsm, request, cancel) =>
            {
                var roots = (request.OwnerRoot, request.ManufacturerRoot);
                var admitted = await hsm.Membership.AdmitAsync(request.Application, issued: null, roots, CredentialsOf(request.Words), cancel);
                return admitted.IsOk ? new AdmitHsmReply(admitted.Value) : admitted.Cause;
            }
        ),
        Of<AdmitRemoteHsmRequest, AdmitRemoteHsmReply>(
            async (hsm, request, cancel) =>
            {
                var issued = (request.OwnerCertificate, request.ManufacturerCertificate);
                var roots = (request.OwnerRoot, request.ManufacturerRoot);
                var admitted = await hsm.Membership.AdmitAsync(request.Application, issued, roots, CredentialsOf(request.Words), cancel);
                return admitted.IsOk ? new AdmitRemoteHsmReply(admitted.Value) : admitted.Cause;
            }
        ),
        WithEmptyReply<JoinRequest, JoinReply>((hsm, request, cancel) => hsm.Membership.JoinAsync(request.Admission, cancel)),
        Of<EraseRequest, EraseReply>(
            async (hsm, request, cancel) => (await hsm.Erasure.EraseAsync(request.Hsm, cancel)).Map(receipt => new EraseReply(receipt))
        ),
        Of<ReleaseHsmRequest, ReleaseHsmReply>(
            async (hsm, request, cancel) => (await hsm.Membership.ReleaseAsync(request.Hsm, CredentialsOf(request.Words), cancel)).With(new ReleaseHsmReply())
        ),
        Of<WithdrawHsmRequest, WithdrawHsmReply>(
            async (hsm, request, cancel) =>
            {
                var withdrawn = await hsm.Membership.WithdrawAsync(request.Hsm, request.Receipt, CredentialsOf(request.Words), cancel);
                return withdrawn.IsOk ? new WithdrawHsmReply(withdrawn.Value) : withdrawn.Cause;
            }
        ),
        Of<ApproveRepairRequest, ApproveRepairReply>(
            async (hsm, request, cancel) =>
            {
                var approved = await hsm.Membership.ApproveRepairAsync(request.Statement, CredentialsOf(request.Words), cancel);
                return approved.IsOk ? new ApproveRepairReply(approved.Value) : approved.Cause;
            }
        ),
        Of<RenewCertificateRequest, RenewCertificateReply>(
            (hsm, request, cancel) => hsm.Creation.RenewAsync(renewals => renewals.RenewClusterAsync(request, CredentialsOf(request.Words), cancel), cancel)
        ),
        Of<RenewTrustAnchorRequest, RenewTrustAnchorReply>(
            (hsm, request, cancel) => hsm.Creation.RenewAsync(renewals => renewals.RenewTrustAnchorAsync(request, CredentialsOf(request.Words), cancel), cancel)
        ),
        Of<RenewIdentityRequest, RenewIdentityReply>(
            (hsm, request, cancel) => hsm.Creation.RenewAsync(renewals => renewals.RenewIdentityAsync(request), cancel)
        ),
        Of<LetHsmsJoinRequest, LetHsmsJoinReply>(async (hsm, _, cancel) => (await hsm.Membership.LetHsmsJoinAsync(cancel)).With(new LetHsmsJoinReply())),
        Of<ReadSharedRecordsRequest, ReadSharedRecordsReply>(async (hsm, request, cancel) => await hsm.SharedRecords.ReadAsync(request, cancel)),
        Of<WriteSharedRecordRequest, WriteSharedRecordReply>((hsm, request, cancel) => hsm.SharedRecords.WriteAsync(request, cancel)),
        Of<OpenRequestRequest, OpenRequestReply>((hsm, request, cancel) => hsm.SharedRecords.OpenRequestAsync(request, cancel)),
        Of<ApproveWithPasswordsRequest, ApproveWithPasswordsReply>(
            (hsm, request, cancel) => hsm.SharedRecords.ApproveAsync(request, CredentialsOf(request.Words), cancel)
        ),
        Of<CheckAdminsRequest, CheckAdminsReply>(
            async (hsm, request, cancel) =>
                (await hsm.Acceptance.CheckAdminsAsync(CredentialsOf(request.Words), request.Copy, cancel)).With(new CheckAdminsReply())
        ),
        Of<AnchorTrailRequest, AnchorTrailReply>(async (hsm, request, cancel) => await hsm.Trails.AnchorAsync(request, cancel)),
        Of<ListTrailsRequest, ListTrailsReply>(async (hsm, _, cancel) => await hsm.Trails.ListAsync(cancel)),
        Of<PermitReadingRequest, PermitReadingReply>(async (hsm, request, cancel) => await hsm.Trails.PermitReadingAsync(request, cancel)),
        Of<ListDeparturesRequest, ListDeparturesReply>(async (hsm, _, cancel) => await hsm.Trails.ListDeparturesAsync(cancel)),
        Of<ChangeKmsServerRequest, ChangeKmsServerReply>(
            (hsm, request, cancel) => hsm.SharedRecords.ChangeKmsServerAsync(request, CredentialsOf(request.Words), cancel)
        ),
        Of<InspectBackupRequest, InspectBackupReply>(
            async (hsm, request, cancel) => await hsm.Backups.InspectAsync(request, cancel) is { } found ? found : WrongBackupSecret
        ),
        Of<CountNewKeysRequest, CountNewKeysReply>(
            (hsm, request, _) => Task.FromResult<Outcome<CountNewKeysReply>>(new CountNewKeysReply(hsm.Backups.CountNewKeys(request.Sequence)))
        ),
        Of<ProveBackupRequest, ProveBackupReply>(async (hsm, request, cancel) => new ProveBackupReply(await hsm.Forks.ProveAsync(request.Path, cancel))),
        Of<SignBackupRequest, SignBackupReply>(async (hsm, request, cancel) => new SignBackupReply(await hsm.Forks.SignAsync(request.Proof, cancel))),
        Of<CompareBackupsRequest, CompareBackupsReply>(async (hsm, request, cancel) => await hsm.Forks.CompareAsync(request.Backups, cancel)),
        Of<BackupCopyRequest, BackupCopyReply>(async (hsm, request, cancel) => await hsm.Forks.BackUpCopyAsync(request, cancel)),
        Of<RestartRequest, RestartReply>(async (hsm, request, cancel) => new RestartReply(await hsm.Restarts.PlanAsync(request, cancel) ?? "")),
        Of<RunJobRequest, RunJobReply>(async (hsm, request, cancel) => (await hsm.Jobs.RunAsync(request, cancel)).With(new RunJobReply())),
        WithEmptyReply<SkipEpochsRequest, SkipEpochsReply>((hsm, request, cancel) => hsm.Acceptance.SkipEpochsAsync(request.Last, cancel)),
    }.ToDictionary(f => f.Function);

    public static ControlFunction? Find(Function number) => All.GetValueOrDefault(number);

    private static AdminCredential[] CredentialsOf(WireAdminWord[] credentials) =>
        [.. credentials.Select(credential => new AdminCredential(credential.User, credential.Password, credential.Signature))];
}
