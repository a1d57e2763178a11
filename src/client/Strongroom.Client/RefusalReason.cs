namespace Strongroom.Client;

/// <summary>Why an HSM has refused a request, if the return value of PKCS#11 is not precise enough. The numbers are those of <see cref="RefusalCode"/>.</summary>
public enum RefusalReason
{
    /// <summary>None of the other reasons. See <see cref="HsmRefusedException.Rv"/>.</summary>
    Other,

    /// <summary>The operation needs approvals, and this login has none.</summary>
    ApprovalNeeded,

    /// <summary>A request for the operation is open, and waits for admins.</summary>
    ApprovalPending,

    /// <summary>Too few admins have given their passwords, and no request was opened.</summary>
    TooFewAdmins,

    /// <summary>An admin must also sign a statement with a second factor.</summary>
    SecondFactorMissing,

    /// <summary>The user's former password is still valid, and replacing the present one would end it.</summary>
    FormerPasswordValid,
}
