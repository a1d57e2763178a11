using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Tests.Quorum;

public sealed partial class WholeRequestTests
{
    private const string OwnCas = "the member accepts only the CAs that have certified its own identity, and only for the approved identity key";

    private static readonly AdminCredential[] ByRequest = [new("", default, default)];
    private static readonly byte[] Password = TestHsm.Bytes("a-new-password");

    // The only fields that an approval does not cover, with the reasons.
    private static readonly Dictionary<string, string> Unsigned = new()
    {
        ["words"] = "they are the approvals",
        ["password"] = "the requester chooses it in any case, and anybody could test guesses against a listed hash",
        ["version"] = "it only detects a concurrent change",
        ["tolerance"] = "it only adds a refusal, for a concurrent change",
        ["receipt"] = "it exists only after the approval, and the member verifies it",
        ["ownerRoot"] = OwnCas,
        ["manufacturerRoot"] = OwnCas,
        ["ownerCertificate"] = OwnCas,
        ["manufacturerCertificate"] = OwnCas,
    };

    // Their fields are listed, so that a new field fails this test too.
    private static readonly Dictionary<string, string> TestedElsewhere = new()
    {
        // These take only passwords, which arrive with the request.
        ["AcceptStore"] = "words",
        ["AcceptStoreAndWaive"] = "words",
        ["CheckAdmins"] = "words copy",
        ["ApproveWithPasswords"] = "id words answer",

        // ReplicaRequestsTests
        ["SendReplica"] = "key role user",
        ["ReceiveReplica"] = "path content",

        // RootOfTrustTests
        ["SetRootOfTrust"] = "rootOfTrust shareSet tpm pcrs passphrase shares newPassphrase newShares",
        ["SetExternalRoot"] = "rootOfTrust shareSet key variablesFile passphrase shares newShares",
    };

    // One entry for each call that asks for a request's approval. Before you add an entry, add a row for its function.
    private static readonly string[] Callers =
    [
        "AdminCredentials",
        "KmsServerRequests",
        "KmsServerRequests",
        "MachineListRules", // WriteSharedRecord. SharedRecordGuardTests changes the fields of a machine.
        "MembershipRequests",
        "QuorumGate",
        "QuorumGate",
        "QuorumGate",
        "QuorumGate", // ShareKey for a trusted key. EscrowTests changes the user.
        "RenewalRequests",
        "RenewalRequests",
        "ReplicaRequests",
        "ReplicaRequests",
        "RightsRequests",
        "RootOfTrustSteps",
        "SharedRecordRequests",
    ];

    private static readonly Dictionary<string, Row> Rows = new()
    {
        ["CreateUser"] = new("2 shop", async call =>
            (
                await call.Hsm.Users.CreateAsync(
                    call.Admin,
                    call.Field("name", "shop", "other"),
                    call.Field("role", Role.CryptoUser, Role.Admin),
                    Password,
                    Cancel
                )
            ).Cause
        ),
        ["DeleteUser"] = new("2 carol", async call =>
            (await call.Hsm.Users.DeleteAsync(call.Admin, call.Field("name", "carol", "erin"), call.Field("role", Role.CryptoUser, Role.Admin), Cancel)).Cause
        ),
        ["DeleteKeyOwner"] = new("2 carol dave", async call =>
            (await call.Hsm.Users.DeleteAsync(call.Admin, call.Field("name", "carol", "erin"), call.Field("newOwner", "dave", "bob"), Cancel)).Cause
        ),
        ["ChangePassword"] = new("2 carol", async call =>
            (
                await call.Hsm.Users.ChangePasswordAsync(
                    call.Admin,
                    call.Field("name", "carol", "erin"),
                    call.Field("role", Role.CryptoUser, Role.Admin),
                    Password,
                    call.Field("withdrawApprovals", KeyServices.None, KeyServices.Approvals)
                        | call.Field("withdrawMultiFactor", KeyServices.None, KeyServices.MultiFactor),
                    Cancel
                )
            ).Cause
        ),
        ["ReplacePassword"] = new("2 carol 60", async call =>
            (
                await call.Hsm.Users.ReplacePasswordAsync(call.Admin, call.Field("name", "carol", "erin"), Password, call.Field("overlap", 60ul, 61ul), Cancel)
            ).Cause
        ),
        ["EnrolKmsServer"] = new($"0 new with the key {Hex(1)}", async call =>
            (await call.Hsm.KmsServers.EnrolAsync(call.Admin, new(call.Field("name", "new", "other"), call.Field("publicKey", Key(1), Key(2))), Cancel)).Cause
        ),
        ["WithdrawKmsServer"] = new("0 kms", async call =>
            (await call.Hsm.KmsServers.WithdrawAsync(call.Admin, call.Field("name", "kms", "other"), Cancel)).Cause
        ),
        ["RotateKmsKey"] = new($"0 kms with the key {Hex(1)}", async call =>
            (await call.Hsm.KmsRotation.BeginAsync(call.Admin, call.Field("name", "kms", "other"), call.Field("publicKey", Key(1), Key(2)), Cancel)).Cause
        ),
        ["ScheduleKmsRotation"] = new("0 90", async call =>
            (await call.Hsm.KmsRotation.ScheduleAsync(call.Admin, call.Field("days", 90ul, 1ul), Cancel)).Cause
        ),
        ["EnrolKeyPartner"] = new($"0 paris with the key {Hex(1)}", async call =>
            (
                await call.Hsm.KeyPartners.EnrolAsync(call.Admin, call.Field("name", "paris", "other"), call.Field("address", Address(1), Address(2)), Cancel)
            ).Cause
        ),
        ["WithdrawKeyPartner"] = new("0 rome", async call =>
            (await call.Hsm.KeyPartners.WithdrawAsync(call.Admin, call.Field("name", "rome", "other"), Cancel)).Cause
        ),
        ["RotateClusterKey"] = new($"0 {TestHsm.ClusterName}", async call => (await call.Hsm.Rotation.RotateAsync(call.Admin, Cancel)).Cause),
        ["EndLogins"] = new($"0 {TestHsm.ClusterName}", async call => (await call.Hsm.Rotation.RotateAsync(call.Admin, Cancel, endsLogins: true)).Cause),
        ["ScheduleClusterRotation"] = new("0 90", async call =>
            (await call.Hsm.Rotation.ScheduleAsync(call.Admin, call.Field("days", 90ul, 1ul), Cancel)).Cause
        ),
        ["PermitRights"] = new(null, async call =>
            (await call.Hsm.Rights.PermitAsync(call.World.Bob.Caller, call.Field("act", "a right", "another"), Cancel)).Cause
        ),
        ["AdmitHsm"] = new(null, async call =>
            (
                await call.Hsm.Membership.AdmitAsync(
                    call.Field("application", Member("hsm-d"), Member("hsm-d") with { IdentityKey = Seed(1) }),
                    ByRequest,
                    Cancel
                )
            ).Cause
        ),
        ["AdmitRemoteHsm"] = new(null, async call =>
            (
                await call.Hsm.Membership.AdmitAsync(
                    call.Field("application", Member("hsm-d"), Member("hsm-d") with { IdentityKey = Seed(1) }),
                    ByRequest,
                    Cancel
                )
            ).Cause
        ),
        ["ReleaseHsm"] = new(null, async call => (await call.Hsm.Membership.ReleaseAsync(call.Field("hsm", "hsm-b", "hsm-c"), ByRequest, Cancel)).Cause),
        ["WithdrawHsm"] = new(null, async call =>
            (
                await call.Hsm.Membership.WithdrawAsync(
                    call.Field("hsm", "hsm-b", "hsm-c"),
                    isErased: true,
                    ByRequest,
                    _ => new(2, TestHsm.HsmName, false, new Dictionary<string, ReadOnlyMemory<byte>>()),
                    Cancel
                )
            ).Cause
        ),
        ["ChangeKmsServer"] = new(null, async call =>
            (await call.Hsm.KmsServers.ChangeAsync(call.Field("name", "new", "other"), call.Field("publicKey", Key(1), Key(2)), ByRequest, Cancel)).Cause
        ),
        ["WriteSharedRecord"] = new(null, async call =>
            (await call.Hsm.SharedRecords.WriteAsync(call.Hsm.SharedRecords.Read().Version, call.Field("record", TrailDays(30), TrailDays(1)), Cancel)).Cause
        ),
        ["ApproveRepair"] = new(null, async call =>
            (await call.Hsm.KmsServers.ApproveRepairAsync(call.Field("statement", "a repair", "another"), ByRequest, Cancel)).Cause
        ),
        ["RenewCertificate"] = new(null, async call =>
            (
                await call.Hsm.Renewals.RenewCertificateAsync(
                    call.Field("certificate", "a", "b") + call.Field("trustAnchor", "c", "d"),
                    "CN=a",
                    ByRequest,
                    _ => new(Outcome.Ok),
                    Cancel
                )
            ).Cause
        ),
        ["RenewTrustAnchor"] = new(null, async call =>
            (
                await call.Hsm.Renewals.RenewTrustAnchorAsync(
                    call.Field("certificates", "a", "b"),
                    "CN=a",
                    call.Field<int?>("replaces", null, 1),
                    ByRequest,
                    Cancel
                )
            ).Cause
        ),
    };

    private static CancellationToken Cancel => TestHsm.Cancel;
}
