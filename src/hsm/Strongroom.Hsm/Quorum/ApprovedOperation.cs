namespace Strongroom.Hsm.Quorum;

/// <summary>An operation that its approvers see before they sign. The numbers are those of the protocol.</summary>
public enum ApprovedOperation
{
    CreateUser = 1,
    DeleteUser = 2,
    ChangePassword = 3,
    EnrolKmsServer = 4,
    WithdrawKmsServer = 5,
    EnrolKeyPartner = 6,
    WithdrawKeyPartner = 7,
    DeleteKeyOwner = 8,
    RotateClusterKey = 9,
    ScheduleClusterRotation = 10,
    RotateKmsKey = 11,
    ScheduleKmsRotation = 12,
    ReplacePassword = 13,
    EndLogins = 14,
}
