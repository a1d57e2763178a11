using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Health;

// This machine and its HSMs.
internal static partial class HealthCases
{
    private const long GiB = 1L << 30;
    private const string DevelopmentId = "cluster-devonlyaaaaaaaaa";

    private static HealthCase[] OfHost() =>
        [
            Row(FindingKind.NoHsm, Of(Healthy.Status with { Hsms = [] })),
            Row(FindingKind.NotRunning, HsmRunState.Down, HsmRunState.Active, WithoutSupervisor) with
            {
                Instead = FindingKind.NoSupervisor,
            },
            Row(FindingKind.NoSupervisor, WithoutSupervisor(HsmRunState.Active)),
            Row(FindingKind.SupervisorSilent, Of(Healthy.Status with { Processes = null })),
            Row(FindingKind.AddressChanged, WithHost(new() { LostAddress = "192.0.2.1" })),
            Row(FindingKind.DiskFull, true, false, isFull => WithHost(new() { IsDiskFull = isFull, FreeBytes = 1 })) with
            {
                Instead = FindingKind.DiskNearlyFull,
            },
            Row(FindingKind.DiskFull, WithReport(new() { FullDisks = ["store"] })),
            Row(FindingKind.DiskNearlyFull, GiB - 1, GiB, free => WithHost(new() { FreeBytes = free })),
            Row(FindingKind.FolderReadOnly, WithHost(new() { WriteFault = "permission denied" })),
            Row(FindingKind.OlderProgram, "0.0.1", InstalledPrograms.Version, version => WithReport(new() { Version = version })),
            Row(FindingKind.OlderUnit, Well with { ChangedLaunchers = ["strongroom-servers"] }),
            Row(FindingKind.NoStartAtBoot, true, false, hasPackages => Well with { MissingStart = new(null, hasPackages) }) with
            {
                Instead = FindingKind.HostAdvice,
            },
            Row(FindingKind.HostAdvice, Well with { MissingStart = new(null, HasPackages: false) }),
            Row(FindingKind.HostUnfit, "4194303", "4194304", WithLockedMemory),
            Row(FindingKind.HostUnfit, "65536", "unlimited", WithLockedMemory),
            Row(FindingKind.DevelopmentMode, WithSecond(Second with { Cluster = DevelopmentId })),
        ];

    private static HealthCase[] OfHsms() =>
        [
            OfSecond(FindingKind.HsmSealed, Second with { State = HsmRunState.Sealed }),
            OfSecond(FindingKind.HsmStarting, Second with { State = HsmRunState.Starting }),
            OfSecond(FindingKind.HsmDown, Second with { State = HsmRunState.Down }),
            OfSecond(FindingKind.HsmSilent, Second with { State = HsmRunState.Down, IsSilent = true }),
            OfSecond(FindingKind.HsmFailed, Second with { State = HsmRunState.Failed }),
            OfSecond(FindingKind.HsmNotSetUp, Second with { State = HsmRunState.Initialized }),
            OfSecond(FindingKind.HsmUnaccepted, Second with { State = HsmRunState.Unaccepted }),
            OfSecond(FindingKind.HsmWithoutStore, Second with { Cause = "it can't read the store" }),
            OfSecond(FindingKind.HsmNeedsRestart, Second with { NextAddress = "192.0.2.9" }),
            Row(FindingKind.HsmProbeFailed, "no answer", "", failure => WithProbe(new("", failure))) with
            {
                Subject = SecondId,
            },
            Row<HsmProbe?>(FindingKind.HsmNotProbed, null, new("", ""), WithProbe) with
            {
                Subject = SecondId,
            },
            Row(FindingKind.OtherHsmSealed, HsmDescription.Sealed, "", WithOtherHsm),
            Row(FindingKind.OtherHsmFailing, "no answer", "", WithOtherHsm),
        ];

    private static HealthCase[] OfReports() =>
        [
            Row(FindingKind.HsmLacksKmsKeys, WithModule(new() { LacksKmsKeys = true })),
            Row(FindingKind.LimitNear, 90UL, 89UL, used => WithReport(new() { Limits = [new("connections", used, 100, 0, 0)] })),
            Row(FindingKind.UsersNearLimit, 81UL, 80UL, users => WithModule(new() { Users = users, MaxUsers = 100 })),
            Row(FindingKind.AuditLogFull, true, false, refuses => WithModule(new() { Audit = new(0, 100, false, refuses) })),
            Row(FindingKind.AuditLogSkipping, true, false, skips => WithModule(new() { Audit = new(0, 100, skips, false) })),
            Row(FindingKind.AuditLogFilling, 81UL, 80UL, used => WithModule(new() { Audit = new(used, 100, false, false) })),
            Row(FindingKind.ReceiverFailing, WithReport(new() { FailingReceivers = ["siem"] })),
            Row(FindingKind.ReceiverRejecting, WithReport(new() { RejectingReceivers = ["siem"] })),
            Row(FindingKind.KmsServerLagging, 3601UL, 3600UL, lag => WithModule(new() { KmsLagSeconds = new() { ["b"] = lag } })),
            Row(FindingKind.KmsServerWithoutMachine, "x", "b", name => WithModule(new() { KmsLagSeconds = new() { [name] = 0 } })),
            Row(FindingKind.FipsLenient, false, true, isStrict => WithModule(new() { Fips = new(isStrict, true, true) })),
            Row(FindingKind.FipsLenient, false, true, requiresProvider => WithModule(new() { Fips = new(true, true, requiresProvider) })),
            Row(FindingKind.OlderTrustedKey, WithModule(new() { OlderTrustedKeys = ["0x1"] })),
            Row(FindingKind.KeysWithoutId, WithModule(new() { KeysWithoutId = new() { ["web"] = ["0x1", "0x2"] } })),
            Row(FindingKind.ProtectionsUndecided, WithModule(new() { UndecidedProtections = ["approve-rights"] })),
            Row(FindingKind.SharedApprovalKey, WithModule(new() { Approvals = new(2, 3, true, ["alice", "bob"]) })),
            Row(FindingKind.FewApprovers, 2UL, 3UL, approvers => WithModule(new() { Approvals = new(2, approvers, true, []) })),
            Row(FindingKind.OldClusterKeysKept, 1UL, 0UL, oldKeys => WithModule(new() { Rotation = new(0, oldKeys, 0, 0, ["hsm-c"]) })),
        ];

    private static HealthCase[] OfRoots() =>
        [
            Row(FindingKind.ExternalKeyFailing, "disabled", null, fault => WithTrial(new("arn", fault))),
            Row(FindingKind.FipsModuleFailing, "it does not load", null, fault => WithTrial(new(FipsModule: "fips.so", FipsFault: fault))),
            Row(FindingKind.StoredPassphraseFailing, "it is wrong", null, WithPassphraseFault),
            Row(FindingKind.TpmUnused, true, false, isUnused => WithReport(new() { IsTpmUnused = isUnused })),
            Row(FindingKind.OldRootStillOpens, WithReport(new() { FormerRootOpensStore = true })),
            Row(FindingKind.ShareSetsDiffer, "other", "set", shares => WithRoot(new(shares))),
            Row(FindingKind.SecretLeft, "root.key", null, copy => WithRoot(new(KeyCopy: copy))),
            OfSecond(FindingKind.WeakRoot, Second with { RootOfTrust = "file" }),
            Row(FindingKind.WeakRoot, false, true, isMeasured => WithRoot(new(Pcrs: new Dictionary<string, bool> { ["7"] = isMeasured }))),
            Row(FindingKind.WeakRoot, true, false, hasLeftovers => WithRoot(new(HasTpmLeftovers: hasLeftovers))),
            Row(FindingKind.RootInFile, Of(Healthy.Status with { Hsms = [Healthy.Hsm with { RootOfTrust = "file" }] })),
        ];

    private static HealthCase OfSecond(FindingKind kind, HsmStatus faulty) => Row(kind, faulty, Second, WithSecond) with { Subject = SecondId };

    private static HealthFacts WithHost(HostFacts host) => Well with { Host = host };

    private static HealthFacts WithoutSupervisor(HsmRunState state) =>
        Of(Healthy.Status with { SupervisorPid = 0, Hsms = [Healthy.Hsm with { State = state }] });

    private static HealthFacts WithLockedMemory(string limit) =>
        Checked([HostChecks.CheckLockedMemory([$"Max locked memory         {0, -20} {limit, -20} bytes"], FindingKind.HostUnfit)]);

    private static HealthFacts WithProbe(HsmProbe? probe) => WithSecond(Second) with { Probes = ByHsm<HsmProbe?>(new("", ""), probe) };

    private static HealthFacts WithTrial(StartTrial trial) => WithSecond(Second) with { Trials = ByHsm(new StartTrial(), trial) };

    private static HealthFacts WithRoot(RootFacts root) => WithSecond(Second) with { Roots = ByHsm(new RootFacts("set"), root) };

    private static HealthFacts WithOtherHsm(string cause)
    {
        var state = cause is "" ? CloudHsmState.Active : CloudHsmState.Degraded;
        var other = new HsmDescription("hsm-x", state, cause, "192.0.2.9", "x") { IsSealed = cause == HsmDescription.Sealed };
        return Of(Healthy.Status with { Elsewhere = [other] });
    }

    private static HealthFacts WithPassphraseFault(string? fault)
    {
        var report = new ChildReport(Healthy.Hsm.Hsm, ChildState.Running, 2, 1, "") { PassphraseFault = fault };
        return Of(Healthy.Status with { Processes = new Dictionary<string, ChildReport> { [report.Name] = report } });
    }
}
