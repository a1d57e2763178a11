namespace Strongroom.Aws.Policies;

/// <summary>The result of evaluating a resource's policy for a call.</summary>
/// <param name="IsDenied">A statement denies the call. Statements that allow it have no effect.</param>
/// <param name="AllowsAccount">A statement allows the call to the caller's account. The caller's own policies then decide.</param>
public readonly record struct ResourceDecision(bool IsDenied, bool AllowsCaller, bool AllowsAccount)
{
    /// <summary>
    /// Combines the result with that of the caller's own policies. For a caller in the resource's account, one of the two must allow the
    /// call; the caller's own policies count only if the resource's policy allows its account. A caller in another account needs both.
    /// </summary>
    public bool Allows(Decision own, bool isSameAccount)
    {
        if (own == Decision.Denied || IsDenied)
        {
            return false;
        }

        var isAllowedByBoth = own == Decision.Allowed && (AllowsCaller || AllowsAccount);
        return isAllowedByBoth || (isSameAccount && AllowsCaller);
    }
}
