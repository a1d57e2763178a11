namespace Strongroom.Aws.Policies;

/// <summary>The result of evaluating a resource's policy for a call.</summary>
/// <param name="IsDenied">A statement denies the call. Statements that allow it have no effect.</param>
/// <param name="AllowsAccount">A statement allows the call to the caller's account. The caller's own policies then decide.</param>
public readonly record struct ResourceDecision(bool IsDenied, bool AllowsCaller, bool AllowsAccount)
{
    /// <summary>
    /// Combines this decision with <paramref name="own"/>, the decision of the caller's own policies.
    /// A Deny in either wins. Both must allow the call, with one exception: in the resource's own account,
    /// it is enough that the resource's policy allows the caller itself.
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
