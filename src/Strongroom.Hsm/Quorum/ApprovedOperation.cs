namespace Strongroom.Hsm.Quorum;

/// <summary>An operation that its approvers see before they sign; the numbers are the wire's.</summary>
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
}
