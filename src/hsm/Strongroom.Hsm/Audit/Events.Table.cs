using Strongroom.Audit;

namespace Strongroom.Hsm.Audit;

/// <summary>
/// The events of the protocol's handlers. The type of an event fixes its fields, so a handler can't leave one out or add one.
/// <see cref="Journal"/> has the uses of keys and the sessions, which are not synced.
/// </summary>
internal static class Events
{
    public static DetailEvent Logout => new(AuditOperation.Logout);
    public static DetailEvent AuditRead => new(AuditOperation.AuditRead);
    public static DetailEvent ChangeSetting => new(AuditOperation.ChangeSetting);
    public static DetailEvent RenewCertificate => new(AuditOperation.RenewCertificate);
    public static DetailEvent RegisterTrustAnchor => new(AuditOperation.RegisterTrustAnchor);
    public static DetailEvent DeregisterTrustAnchor => new(AuditOperation.DeregisterTrustAnchor);
    public static DetailEvent SetMtlsEnforcement => new(AuditOperation.SetMtlsEnforcement);
    public static DetailEvent DeleteToken => new(AuditOperation.DeleteToken);
    public static DetailEvent SetQuorum => new(AuditOperation.SetQuorum);
    public static DetailEvent EraseHsm => new(AuditOperation.EraseHsm);
    public static DetailEvent AdvanceEpoch => new(AuditOperation.AdvanceEpoch);
    public static DetailEvent EnrolKmsServer => new(AuditOperation.EnrolKmsServer);
    public static DetailEvent WithdrawKmsServer => new(AuditOperation.WithdrawKmsServer);
    public static DetailEvent RotateKmsKey => new(AuditOperation.RotateKmsKey);
    public static DetailEvent ScheduleKmsRotation => new(AuditOperation.ScheduleKmsRotation);
    public static DetailEvent ReplaceKmsIdentity => new(AuditOperation.ReplaceKmsIdentity);
    public static DetailEvent UseMetadataKey => new(AuditOperation.UseMetadataKey);
    public static DetailEvent EnrolKeyPartner => new(AuditOperation.EnrolKeyPartner);
    public static DetailEvent WithdrawKeyPartner => new(AuditOperation.WithdrawKeyPartner);
    public static DetailEvent SendKeyTokens => new(AuditOperation.SendKeyTokens);
    public static DetailEvent ReceiveKeyTokens => new(AuditOperation.ReceiveKeyTokens);
    public static DetailEvent GetMetadataKey => new(AuditOperation.GetMetadataKey);
    public static DetailEvent MakeKeyToken => new(AuditOperation.MakeKeyToken);
    public static DetailEvent BeginKeyImport => new(AuditOperation.BeginKeyImport);
    public static DetailEvent FinishKeyImport => new(AuditOperation.FinishKeyImport);
    public static DetailEvent ScheduleKeyEnd => new(AuditOperation.ScheduleKeyEnd);
    public static DetailEvent CancelKeyEnd => new(AuditOperation.CancelKeyEnd);

    public static UserEvent Login => new(AuditOperation.Login);
    public static UserEvent Activate => new(AuditOperation.Activate);
    public static UserEvent CreateUser => new(AuditOperation.CreateUser);
    public static UserEvent DeleteUser => new(AuditOperation.DeleteUser);
    public static UserEvent ChangePassword => new(AuditOperation.ChangePassword);
    public static UserEvent ChangeMfa => new(AuditOperation.ChangeMfa);
    public static UserEvent LockUser => new(AuditOperation.LockUser);
    public static UserEvent UnlockUser => new(AuditOperation.UnlockUser);
    public static UserEvent RegisterApprovalKey => new(AuditOperation.RegisterApprovalKey);
    public static UserEvent ApproveWithPassword => new(AuditOperation.ApproveWithPassword);

    public static KeyEvent ModifyObject => new(AuditOperation.ModifyObject);
    public static KeyEvent DestroyObject => new(AuditOperation.DestroyObject);
    public static KeyEvent DestroySessionObject => new(AuditOperation.DestroySessionObject);
    public static KeyEvent AttestKey => new(AuditOperation.AttestKey);
    public static KeyEvent GetToken => new(AuditOperation.GetToken);
    public static KeyEvent SendReplica => new(AuditOperation.SendReplica);

    public static MechanismEvent CreateObject => new(AuditOperation.CreateObject);
    public static MechanismEvent CopyObject => new(AuditOperation.CopyObject);
    public static MechanismEvent GenerateKey => new(AuditOperation.GenerateKey);
    public static MechanismEvent GenerateKeyPair => new(AuditOperation.GenerateKeyPair);
    public static MechanismEvent WrapKey => new(AuditOperation.WrapKey);
    public static MechanismEvent UnwrapKey => new(AuditOperation.UnwrapKey);
    public static MechanismEvent DeriveKey => new(AuditOperation.DeriveKey);
    public static MechanismEvent EncapsulateKey => new(AuditOperation.EncapsulateKey);
    public static MechanismEvent DecapsulateKey => new(AuditOperation.DecapsulateKey);
    public static MechanismEvent ReadSecretValue => new(AuditOperation.ReadSecretValue);

    public static KeyUserEvent ShareKey => new(AuditOperation.ShareKey);
    public static KeyUserEvent UnshareKey => new(AuditOperation.UnshareKey);
    public static KeyUserEvent GiveKey => new(AuditOperation.GiveKey);
    public static KeyUserEvent ReceiveReplica => new(AuditOperation.ReceiveReplica);
    public static KeyUserEvent ApproveToken => new(AuditOperation.ApproveToken);
    public static KeyUserEvent OpenRequest => new(AuditOperation.OpenRequest);
    public static KeyUserEvent ApproveRequest => new(AuditOperation.ApproveRequest);
    public static KeyUserEvent RejectRequest => new(AuditOperation.RejectRequest);
}
