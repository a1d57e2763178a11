using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Outcomes;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Protocol;
using Strongroom.Wire;
using static Strongroom.HsmHost.Control.ControlFunction;

namespace Strongroom.HsmHost.Control;

/// <summary>All functions of the control channel. None of them can use a key.</summary>
internal static class ControlFunctions
{
    private static readonly Cause WrongPassphrase = new(Rv.PinIncorrect, "the passphrase is wrong, or root.sealed was changed");

    private static readonly Cause NotProven = new(Rv.PinIncorrect, "the root of trust was not changed: the present passphrase or shares are wrong");

    private static readonly Cause NotItsRoot = new(
        Rv.PinIncorrect,
        "the backup can't be decrypted: the passphrase is wrong, or it is not the root.key of the HSM that made it"
    );

    private static readonly Dictionary<Function, ControlFunction> All = new ControlFunction[]
    {
        Of<DescribeHsmRequest, DescribeHsmReply>(async (life, _, cancel) => await life.DescribeAsync(cancel)),
        Of<GetIdentityRequestsRequest, GetIdentityRequestsReply>(
            async (life, _, cancel) => new GetIdentityRequestsReply(await life.GetIdentityRequestAsync(cancel))
        ),
        Of<InstallIdentityRequest, InstallIdentityReply>(
            async (life, request, cancel) =>
            {
                await life.InstallIdentityAsync(request.Owner, request.Manufacturer, cancel);
                return new InstallIdentityReply();
            }
        ),
        Of<CreateClusterRequest, CreateClusterReply>(
            async (life, request, cancel) => new CreateClusterReply(await life.CreateClusterAsync(request.Cluster, request.Mode, cancel))
        ),
        Of<GetCertificatesRequest, GetCertificatesReply>(async (life, _, cancel) => await life.GetCertificatesAsync(cancel)),
        Of<InitializeRequest, InitializeReply>(
            async (life, request, cancel) =>
            {
                await life.InitializeAsync(request.SignedCert, request.TrustAnchor, cancel);
                return new InitializeReply();
            }
        ),
        Of<UnsealRequest, UnsealReply>(
            async (life, request, cancel) => await life.UnsealAsync(request.Passphrase, cancel) ? new UnsealReply() : WrongPassphrase
        ),
        Of<GiveShareRequest, GiveShareReply>(async (life, request, cancel) => await life.GiveShareAsync(request.Share, cancel)),
        Of<SetRootOfTrustRequest, SetRootOfTrustReply>(
            async (life, request, cancel) => await life.SetRootOfTrustAsync(request, cancel) is { } changed ? changed : NotProven
        ),
        Of<ZeroizeRequest, ZeroizeReply>(
            async (life, request, _) =>
            {
                await life.ZeroizeAsync(request.Hsm, request.Reason.ReplaceLineEndings(" "));
                return new ZeroizeReply();
            }
        ),
        Of<BackupRequest, BackupReply>(
            async (life, request, cancel) =>
            {
                var made = await life.BackupAsync(request.Path, kms: null, cancel);
                return new BackupReply(made.Records, made.Epoch, made.Sequence, made.Bytes);
            }
        ),
        Of<BackupWithKmsRequest, BackupWithKmsReply>(
            async (life, request, cancel) => await life.BackupAsync(request.Path, new KmsSource(request.KmsStore, request.Files), cancel)
        ),
        Of<RestoreRequest, RestoreReply>(
            async (life, request, cancel) =>
                await life.RestoreAsync(request.Path, request.Passphrase, request.RootKeyFile, kms: null, cancel) ? new RestoreReply() : NotItsRoot
        ),
        Of<RestoreWithKmsRequest, RestoreWithKmsReply>(
            async (life, request, cancel) =>
                await life.RestoreAsync(request.Path, request.Passphrase, request.RootKeyFile, new KmsTarget(request.KmsStore, request.Folder), cancel)
                    ? new RestoreWithKmsReply()
                    : NotItsRoot
        ),
        Of<AcceptStoreRequest, AcceptStoreReply>(
            async (life, request, cancel) => await life.AcceptStoreAsync(Words(request.Words), cancel) is { } accepted ? accepted : Refusals.NoSuchAdmin
        ),
        Of<RequestMembershipRequest, RequestMembershipReply>(
            async (life, request, cancel) => new RequestMembershipReply(await life.ApplyAsync(request.Cluster, cancel))
        ),
        Of<AdmitHsmRequest, AdmitHsmReply>(
            async (life, request, cancel) =>
                await life.AdmitAsync(request.Application, issued: null, (request.OwnerRoot, request.ManufacturerRoot), Words(request.Words), cancel)
                    is var admitted
                && admitted.IsOk
                    ? new AdmitHsmReply(admitted.Value)
                    : admitted.Cause
        ),
        Of<AdmitRemoteHsmRequest, AdmitRemoteHsmReply>(
            async (life, request, cancel) =>
            {
                var admitted = await life.AdmitAsync(
                    request.Application,
                    (request.OwnerCertificate, request.ManufacturerCertificate),
                    (request.OwnerRoot, request.ManufacturerRoot),
                    Words(request.Words),
                    cancel
                );
                return admitted.IsOk ? new AdmitRemoteHsmReply(admitted.Value) : admitted.Cause;
            }
        ),
        Of<JoinRequest, JoinReply>(
            async (life, request, cancel) =>
            {
                await life.JoinAsync(request.Admission, cancel);
                return new JoinReply();
            }
        ),
        Of<EraseRequest, EraseReply>(
            async (life, request, cancel) =>
                await life.EraseAsync(request.Hsm, cancel) is var erased && erased.IsOk ? new EraseReply(erased.Value) : erased.Cause
        ),
        Of<ReleaseHsmRequest, ReleaseHsmReply>(
            async (life, request, cancel) => (await life.ReleaseAsync(request.Hsm, Words(request.Words), cancel)).With(new ReleaseHsmReply())
        ),
        Of<WithdrawHsmRequest, WithdrawHsmReply>(
            async (life, request, cancel) =>
                await life.WithdrawAsync(request.Hsm, request.Receipt, Words(request.Words), cancel) is var withdrawn && withdrawn.IsOk
                    ? new WithdrawHsmReply(withdrawn.Value)
                    : withdrawn.Cause
        ),
        Of<ApproveRepairRequest, ApproveRepairReply>(
            async (life, request, cancel) =>
                await life.ApproveRepairAsync(request.Statement, Words(request.Words), cancel) is var approved && approved.IsOk
                    ? new ApproveRepairReply(approved.Value)
                    : approved.Cause
        ),
        Of<RenewCertificateRequest, RenewCertificateReply>(
            (life, request, cancel) => life.RenewAsync(renewals => renewals.OfClusterAsync(request, Words(request.Words), cancel), cancel)
        ),
        Of<RenewTrustAnchorRequest, RenewTrustAnchorReply>(
            (life, request, cancel) => life.RenewAsync(renewals => renewals.OfTrustAnchorAsync(request, Words(request.Words), cancel), cancel)
        ),
        Of<RenewIdentityRequest, RenewIdentityReply>((life, request, cancel) => life.RenewAsync(renewals => renewals.OfIdentityAsync(request), cancel)),
        Of<LetHsmsJoinRequest, LetHsmsJoinReply>(async (life, _, cancel) => (await life.LetHsmsJoinAsync(cancel)).With(new LetHsmsJoinReply())),
    }.ToDictionary(f => f.Function);

    /// <summary>Returns the function with this number, or null.</summary>
    public static ControlFunction? Find(Function number) => All.GetValueOrDefault(number);

    private static AdminWord[] Words(WireAdminWord[] words) => [.. words.Select(word => new AdminWord(word.User, word.Password, word.Signature))];
}
