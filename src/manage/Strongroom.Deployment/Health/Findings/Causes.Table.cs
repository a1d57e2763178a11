using static Strongroom.Deployment.Health.Findings.FindingKind;

namespace Strongroom.Deployment.Health.Findings;

/// <summary>Which findings explain others. The rows have no cycle, and only a fault explains a fault. So hiding symptoms never hides the last fault.</summary>
internal static class Causes
{
    private static readonly FindingKind[] KmsSymptoms =
    [
        ServerFailing,
        KeyStoreFailing,
        BackgroundWorkFailing,
        TrailJobFailing,
        SettingPending,
        BackupDue,
        BackupIncomplete,
    ];
    private static readonly FindingKind[] HsmSymptoms = [KmsFailing, KmsKeysUnusable, MachineFailing, .. KmsSymptoms];
    private static readonly FindingKind[] StoreSymptoms = [HsmWithoutStore, HsmStarting, HsmProbeFailed, .. HsmSymptoms];
    private static readonly FindingKind[] MemberFaults = [MemberSilent, MemberCutOff, MemberDamaged];
    private static readonly FindingKind[] ServerSymptoms = [EndpointFailing, MachineSilent, KmsFailing, .. KmsSymptoms];
    private static readonly FindingKind[] ProcessSymptoms =
    [
        HsmDown,
        ServersDown,
        ServersSilent,
        EtcdMemberDown,
        NoLeader,
        .. MemberFaults,
        .. ServerSymptoms,
        .. StoreSymptoms,
    ];

    private static readonly (FindingKind[] Causes, Scope Scope, FindingKind[] Symptoms)[] Rows =
    [
        ([AddressChanged, MachineRemoved], Scope.Machine, [NotRunning, NoMajority, HsmSealed, HsmSilent, HsmFailed, HsmPortClosed, .. ProcessSymptoms]),
        // This machine asks the other HSMs with certificates from its own HSM.
        ([AddressChanged, MachineRemoved], Scope.Machine, [OtherHsmFailing, OtherHsmSealed]),
        ([AddressChanged], Scope.Deployment, [MachineUnreachable]),
        // The usual steps would start a second copy of the cluster.
        ([RestoredElsewhere], Scope.Deployment, [HsmSealed, OtherHsmSealed, MachineUnreachable, NoMajority, BackupOutranked, StoreMayBeOld]),
        (
            [CommandUnfinished],
            Scope.Machine,
            [ProcedureUnfinished, HsmNeedsRestart, MachineKeyDamaged, OtherHsmFailing, OtherHsmSealed, HsmUnaccepted, NoMajority, .. ProcessSymptoms]
        ),
        ([NotRunning, NoSupervisor], Scope.Machine, [HsmDown, ServersDown, EtcdMemberDown]),
        ([NotRunning], Scope.Machine, [OtherHsmFailing, NoMajority, .. ProcessSymptoms]),
        ([DiskFull, FolderReadOnly], Scope.Machine, [DiskNearlyFull, AuditLogFull, AuditLogSkipping, BackupsNotStored, CheckFailed, .. ProcessSymptoms]),
        ([ClockWrong], Scope.Machine, [EndpointCertificateInvalid, XksCertificateInvalid, CertificateInvalid, NoLeader, .. MemberFaults, .. StoreSymptoms]),
        // During a fork, the usual steps could give up the only disk that has all keys.
        (
            [StoreForked],
            Scope.Deployment,
            [HsmUnaccepted, MachineUnreachable, NoMajority, NoLeader, BackupOutranked, StoreMayBeOld, .. MemberFaults, .. StoreSymptoms]
        ),
        ([MachineKeyDamaged], Scope.Deployment, [NoLeader, MemberSilent]),
        ([MachineKeyDamaged], Scope.Machine, [MachineSilent, .. StoreSymptoms]),
        ([NoMajority], Scope.Deployment, [MachineUnreachable, MachineLeaving]),
        // An HSM needs the store to be unsealed, and the endpoint needs it to start.
        ([NoMajority], Scope.Machine, [HsmSealed, StoredPassphraseFailing, EndpointFailing]),
        ([LinkCut], Scope.Deployment, [MemberCutOff, NoLeader, HsmWithoutStore]),
        ([NoMajority, NoLeader], Scope.Deployment, [MemberCutOff, HsmSilent, .. StoreSymptoms]),
        (MemberFaults, Scope.Machine, StoreSymptoms),
        // The steps for these symptoms would restart an HSM, which seals it and repairs nothing.
        (
            [DiskSlow, LinkSlow],
            Scope.Machine,
            [TooSlow, HsmSilent, ServersSilent, MemberSilent, MemberCutOff, NoMajority, .. ServerSymptoms, .. StoreSymptoms]
        ),
        ([DiskSlow, LinkSlow], Scope.Deployment, [NoLeader, MemberCutOff, HsmWithoutStore]),
        ([LinkSlow], Scope.Deployment, [OneLinkSlow]),
        ([OneLinkSlow], Scope.Machine, [MemberSilent, MachineSilent]),
        ([OneLinkSlow], Scope.Deployment, [NoLeader, MemberCutOff, HsmWithoutStore]),
        ([ReceiverFailing], Scope.Subject, [TrailJobFailing]),
        // A member repairs itself only while its machine is unsealed.
        ([HsmSealed], Scope.Machine, [MemberSilent, MemberDamaged]),
        ([HsmSealed], Scope.Subject, [ExternalKeyFailing]),
        ([FipsModuleFailing, ExternalKeyFailing], Scope.Subject, [HsmDown, HsmStarting]),
        ([HsmSealed, HsmStarting, HsmDown, HsmSilent, HsmFailed, HsmUnaccepted, HsmWithoutStore, HsmProbeFailed, AuditLogFull], Scope.Machine, HsmSymptoms),
        ([HsmSealed, HsmDown, OtherHsmSealed, OtherHsmFailing, MachineUnreachable, NotRunning], Scope.Deployment, [OldClusterKeysKept, KmsServerLagging]),
        ([CertificateInvalid], Scope.Machine, [HsmProbeFailed]),
        ([ServersDown, ServersSilent], Scope.Machine, ServerSymptoms),
        ([KmsFailing], Scope.Machine, KmsSymptoms),
        ([EndpointFailing], Scope.Machine, [ServerFailing]),
        ([KeyFileMissing], Scope.Machine, [SettingPending, TrailJobFailing, CheckFailed, BackupIncomplete]),
        ([MachinePortClosed], Scope.Machine, [MemberSilent, MemberCutOff, .. StoreSymptoms]),
        ([KmsServerWithoutMachine], Scope.Subject, [KmsServerLagging]),
        ([BackupsNotStored], Scope.Subject, [BackupLost, OlderBackupsLost]),
    ];

    // The part that a cause and its symptom must have in common.
    private enum Scope
    {
        Subject,
        Machine,
        Deployment,
    }

    public static bool CanExplain(FindingKind kind) => Array.Exists(Rows, row => row.Causes.Contains(kind));

    public static bool Explains(Finding cause, Finding symptom) =>
        Array.Exists(Rows, row => row.Causes.Contains(cause.Kind) && row.Symptoms.Contains(symptom.Kind) && AreInScope(cause, symptom, row.Scope));

    private static bool AreInScope(Finding cause, Finding symptom, Scope scope) =>
        scope switch
        {
            Scope.Subject => cause.Subject == symptom.Subject,
            Scope.Machine => cause.Machine == symptom.Machine && !cause.IsIsolated,
            _ => true,
        };
}
