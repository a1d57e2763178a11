namespace Strongroom.Hsm.Quorum;

/// <summary>
/// An approved token that an operation has taken. No other operation can take it until this one reports its result. If it never does, the
/// token stays used up.
/// </summary>
internal sealed class TakenApproval(QuorumTokens tokens, QuorumToken token, int deletions)
{
    public QuorumToken Token => token;

    /// <summary>
    /// Reports the result of the operation. If the operation was refused, nothing has changed, so the token can be used again. If the
    /// operation may have been carried out, the token stays used up.
    /// </summary>
    /// <param name="cause">The cause of the refusal; null if the operation was carried out.</param>
    public void End(Cause? cause)
    {
        if (cause is not null && cause != Refusals.CommitUnknown)
        {
            tokens.GiveBack(token, deletions);
        }
    }
}
