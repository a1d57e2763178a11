namespace Strongroom.Hsm.Outcomes;

/// <summary>Distinguishes refusals with the same <see cref="Rv"/> on which clients act. The numbers are those of RefusalCode in the protocol.</summary>
public enum CauseCode
{
    Other = 0,
    ApprovalNeeded = 1,
    ApprovalPending = 2,
    TooFewAdmins = 3,
    SecondFactorMissing = 4,
    FormerPasswordValid = 5,
}
