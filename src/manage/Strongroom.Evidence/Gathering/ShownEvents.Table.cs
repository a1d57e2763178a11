using Strongroom.Audit;

namespace Strongroom.Evidence.Gathering;

/// <summary>
/// The operations that evidence shows. In a text, {hsm} is the HSM of the log, and {key}, {second} and {user} are the fields of the event. verify-logs.py has its own list
/// of the operations that must not be left out.
/// </summary>
internal static class ShownEvents
{
    public static IReadOnlyDictionary<AuditOperation, (Topic Topic, string Text)> All { get; } =
        new Dictionary<AuditOperation, (Topic, string)>
        {
            [AuditOperation.CreateCluster] = (Topic.Hsms, "Creation of the cluster"),
            [AuditOperation.InitializeCluster] = (Topic.Hsms, "Initialization of the cluster"),
            [AuditOperation.Start] = (Topic.Hsms, "Start of {hsm}"),
            [AuditOperation.Stop] = (Topic.Hsms, "Stop of {hsm}"),
            [AuditOperation.Unseal] = (Topic.Hsms, "Unsealing of {hsm}"),
            [AuditOperation.AdmitHsm] = (Topic.Hsms, "Admission of an HSM"),
            [AuditOperation.WithdrawHsm] = (Topic.Hsms, "Removal of an HSM"),
            [AuditOperation.EraseHsm] = (Topic.Hsms, "Erasure of an HSM"),
            [AuditOperation.RenewCertificate] = (Topic.Hsms, "Change of the cluster's certificate"),
            [AuditOperation.AuditAlarm] = (Topic.Logs, "Warning that the log is nearly full"),
            [AuditOperation.AuditRefusals] = (Topic.Logs, "Count of operations that were refused or not logged while the log was full"),
            [AuditOperation.AuditCut] = (Topic.Logs, "Deletion of old segments"),
            [AuditOperation.AuditRecovery] = (Topic.Logs, "Recovery of the log of {hsm}"),
            [AuditOperation.Activate] = (Topic.Users, "Activation of the first admin"),
            [AuditOperation.CreateUser] = (Topic.Users, "Creation of {user}"),
            [AuditOperation.DeleteUser] = (Topic.Users, "Deletion of {user}"),
            [AuditOperation.ChangePassword] = (Topic.Users, "Change of the password of {user}"),
            [AuditOperation.ChangeMfa] = (Topic.Users, "Change of the second factor of {user}"),
            [AuditOperation.RegisterApprovalKey] = (Topic.Users, "Registration of a key for approvals"),
            [AuditOperation.EnrolKmsServer] = (Topic.Users, "Enrolment of a KMS server"),
            [AuditOperation.WithdrawKmsServer] = (Topic.Users, "Withdrawal of a KMS server"),
            [AuditOperation.EnrolKeyPartner] = (Topic.Users, "Enrolment of a cluster that may receive KMS keys"),
            [AuditOperation.WithdrawKeyPartner] = (Topic.Users, "Withdrawal of a cluster that could receive KMS keys"),
            [AuditOperation.SetQuorum] = (Topic.Rules, "Change of the quorum"),
            [AuditOperation.ApproveToken] = (Topic.Rules, "Presentation of approvals"),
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
            [AuditOperation.Login] = (Topic.FailedLogins, "Login as {user}"),
            [AuditOperation.BackupBegin] = (Topic.Backups, "Beginning of a backup"),
            [AuditOperation.BackupEnd] = (Topic.Backups, "Backup"),
            [AuditOperation.RestoreEnd] = (Topic.Backups, "Restore"),
            [AuditOperation.AcceptStore] = (Topic.Backups, "Acceptance of an older or damaged store"),
        };
}
