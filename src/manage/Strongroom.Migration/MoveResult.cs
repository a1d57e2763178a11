namespace Strongroom.Migration;

/// <summary>The outcome for one object, with the reason or the next step.</summary>
/// <param name="NeedsOriginal">Whether a copy can't take the place of its original: it was not verified, or it can't do all that the original does.</param>
public readonly record struct MoveResult(MoveOutcome Outcome, string Detail, bool NeedsOriginal = false)
{
    public static MoveResult Stays(string reason) => new(MoveOutcome.Stays, reason);

    public static MoveResult Failed(string reason) => new(MoveOutcome.Failed, reason);

    public bool IsDone => Outcome is (MoveOutcome.Moved or MoveOutcome.Present) && !NeedsOriginal;
}
