namespace Strongroom.Evidence.Gathering;

/// <summary>
/// The place and the words of each operation in the evidence. An operation without a row is shown too, under its own name. In a text, {hsm} is the HSM of the
/// log, and {key}, {second} and {user} are the fields of the event.
/// </summary>
internal static class ShownEvents
{
    // Sessions, reads and uses of keys change nothing. verify-logs.py has the same list.
    private static readonly HashSet<AuditOperation> Unchanging =
    [
        .. Enum.GetValues<AuditOperation>()
            .Where(one => one is (>= AuditOperation.Logout and <= AuditOperation.CloseSession) or (>= AuditOperation.Encrypt and <= AuditOperation.SeedRandom)),
        AuditOperation.DestroySessionObject,
        AuditOperation.GetToken,
        AuditOperation.AttestKey,
        AuditOperation.AuditRead,
        AuditOperation.GetMetadataKey,
        AuditOperation.SealData,
        AuditOperation.OpenData,
        AuditOperation.UseKeyToken,
    ];

    private static readonly Dictionary<AuditOperation, (Topic Topic, string Text)> Rows = new()
    {
        [AuditOperation.CreateCluster] = (Topic.Hsms, "Creation of the cluster"),
        [AuditOperation.InitializeCluster] = (Topic.Hsms, "Initialization of the cluster"),
        [AuditOperation.Start] = (Topic.Hsms, "Start of {hsm}"),
        [AuditOperation.Stop] = (Topic.Hsms, "Stop of {hsm}"),
        [AuditOperation.Unseal] = (Topic.Hsms, "Unsealing of {hsm}"),
        [AuditOperation.AdmitHsm] = (Topic.Hsms, "Admission of an HSM"),
        [AuditOperation.WithdrawHsm] = (Topic.Hsms, "Removal of an HSM"),
        [AuditOperation.EraseHsm] = (Topic.Hsms, "Erasure of an HSM"),
        [AuditOperation.AdvanceEpoch] = (Topic.Hsms, "Replacement of the cluster key"),
        [AuditOperation.DestroyClusterKeys] = (Topic.Hsms, "Destruction of old cluster keys in {hsm}"),
        [AuditOperation.RenewCertificate] = (Topic.Hsms, "Change of the cluster's certificate"),
        [AuditOperation.InstallIdentity] = (Topic.Hsms, "Change of the identity certificates of {hsm}"),
        [AuditOperation.AuditAlarm] = (Topic.Logs, "Warning that the log is nearly full"),
        [AuditOperation.AuditRefusals] = (Topic.Logs, "Count of operations that were refused or not logged while the log was full"),
        [AuditOperation.AuditSummary] = (Topic.Logs, "Count of sessions, logins and calls that have no event of their own"),
        [AuditOperation.AuditCut] = (Topic.Logs, "Deletion of old segments"),
        [AuditOperation.AuditKept] = (Topic.Logs, "Repetition of a change, before its segment was deleted"),
        [AuditOperation.AuditRecovery] = (Topic.Logs, "Recovery of the log of {hsm}"),
        [AuditOperation.Activate] = (Topic.Users, "Activation of the first admin"),
        [AuditOperation.CreateUser] = (Topic.Users, "Creation of {user}"),
        [AuditOperation.DeleteUser] = (Topic.Users, "Deletion of {user}"),
        [AuditOperation.ChangePassword] = (Topic.Users, "Change of the password of {user}"),
        [AuditOperation.ChangeMfa] = (Topic.Users, "Change of the second factor of {user}"),
        [AuditOperation.RegisterApprovalKey] = (Topic.Users, "Registration of a key for approvals"),
        [AuditOperation.EnrolKmsServer] = (Topic.Users, "Enrolment of a KMS server"),
        [AuditOperation.WithdrawKmsServer] = (Topic.Users, "Withdrawal of a KMS server"),
        [AuditOperation.RotateKmsKey] = (Topic.Users, "Enrolment of the next identity of a KMS server"),
        [AuditOperation.ReplaceKmsIdentity] = (Topic.Users, "Withdrawal of the old identity of a KMS server"),
        [AuditOperation.ScheduleKmsRotation] = (Topic.Rules, "Change of the schedule for the KMS's metadata key and identities"),
        [AuditOperation.UseMetadataKey] = (Topic.KeyChange, "Replacement of the KMS's metadata key"),
        [AuditOperation.EnrolKeyPartner] = (Topic.Users, "Enrolment of a cluster that may receive KMS keys"),
        [AuditOperation.WithdrawKeyPartner] = (Topic.Users, "Withdrawal of a cluster that could receive KMS keys"),
        [AuditOperation.SetQuorum] = (Topic.Rules, "Change of the quorum"),
        [AuditOperation.ApproveToken] = (Topic.Rules, "Presentation of an approval of {user}"),
        [AuditOperation.ChangeSetting] = (Topic.Rules, "Change of settings"),
        [AuditOperation.RegisterTrustAnchor] = (Topic.Rules, "Registration of a CA for client certificates"),
        [AuditOperation.DeregisterTrustAnchor] = (Topic.Rules, "Removal of a CA for client certificates"),
        [AuditOperation.SetMtlsEnforcement] = (Topic.Rules, "Change of the demand for client certificates"),
        [AuditOperation.GenerateKey] = (Topic.KeyCreation, "Generation of {key}"),
        [AuditOperation.GenerateKeyPair] = (Topic.KeyCreation, "Generation of the private key {key} and the public key {second}"),
        [AuditOperation.CreateObject] = (Topic.KeyCreation, "Creation of {key} from values that the caller sent"),
        [AuditOperation.CopyObject] = (Topic.KeyCreation, "Creation of {key} as a copy of {second}"),
        [AuditOperation.UnwrapKey] = (Topic.KeyCreation, "Import of {key}, unwrapped with {second}"),
        [AuditOperation.DeriveKey] = (Topic.KeyCreation, "Derivation of {key} from {second}"),
        [AuditOperation.EncapsulateKey] = (Topic.KeyCreation, "Encapsulation of {second} with {key}"),
        [AuditOperation.DecapsulateKey] = (Topic.KeyCreation, "Decapsulation of {key} with {second}"),
        [AuditOperation.ReceiveReplica] = (Topic.KeyCreation, "Import of a key or user from a clone of the cluster"),
        [AuditOperation.MakeKeyToken] = (Topic.KeyCreation, "Generation of material for a KMS key"),
        [AuditOperation.FinishKeyImport] = (Topic.KeyCreation, "Import of material for a KMS key"),
        [AuditOperation.ReceiveKeyTokens] = (Topic.KeyCreation, "Import of a KMS key from another cluster"),
        [AuditOperation.WrapKey] = (Topic.KeyExport, "Export of {second}, wrapped with {key}"),
        [AuditOperation.ReadSecretValue] = (Topic.KeyExport, "Export of {key} in the clear"),
        [AuditOperation.SendReplica] = (Topic.KeyExport, "Export of a key or user to a clone of the cluster"),
        [AuditOperation.SendKeyTokens] = (Topic.KeyExport, "Export of a KMS key to another cluster"),
        [AuditOperation.DestroyObject] = (Topic.KeyDestruction, "Destruction of {key}"),
        [AuditOperation.ScheduleKeyEnd] = (Topic.KeyDestruction, "Scheduling of the deletion of a KMS key"),
        [AuditOperation.CancelKeyEnd] = (Topic.KeyDestruction, "Cancellation of the deletion of a KMS key"),
        [AuditOperation.EndTokenEpoch] = (Topic.KeyDestruction, "Destruction of the key that encrypted old copies of KMS keys"),
        [AuditOperation.ModifyObject] = (Topic.KeyChange, "Change of the attributes of {key}"),
        [AuditOperation.ShareKey] = (Topic.KeyChange, "Sharing of {key} with {user}"),
        [AuditOperation.UnshareKey] = (Topic.KeyChange, "End of the sharing of {key} with {user}"),
        [AuditOperation.GiveKey] = (Topic.KeyChange, "Transfer of {key} to {user}"),
        [AuditOperation.LockUser] = (Topic.Users, "Lock of {user} after wrong passwords"),
        [AuditOperation.UnlockUser] = (Topic.Users, "End of the lock of {user}"),
        [AuditOperation.ApproveWithPassword] = (Topic.Users, "Approval with the password of {user}"),
        [AuditOperation.Login] = (Topic.FailedLogins, "Login as {user}"),
        [AuditOperation.BackupBegin] = (Topic.Backups, "Beginning of a backup"),
        [AuditOperation.BackupEnd] = (Topic.Backups, "Backup"),
        [AuditOperation.RestoreEnd] = (Topic.Backups, "Restore"),
        [AuditOperation.AcceptStore] = (Topic.Backups, "Acceptance of an older or damaged store"),
        [AuditOperation.OpenRequest] = (Topic.Users, "Request for approvals"),
        [AuditOperation.ApproveRequest] = (Topic.Users, "Approval of a request"),
        [AuditOperation.RejectRequest] = (Topic.Users, "Rejection of a request"),
        [AuditOperation.ApproveRepair] = (Topic.Backups, "Approval of a repair of the KMS"),
    };

    /// <summary>Returns null for an operation that changes nothing.</summary>
    public static (Topic Topic, string Text)? Find(AuditOperation operation) =>
        Unchanging.Contains(operation) ? null : Rows.GetValueOrDefault(operation, (Topic.Other, operation.ToString()));
}
