namespace Strongroom.Server.Migration;

/// <summary>The outcome for one object, with the reason or the next step.</summary>
internal readonly record struct MoveResult(MoveOutcome Outcome, string Detail)
{
    public static MoveResult Stays(string reason) => new(MoveOutcome.Stays, reason);

    public static MoveResult Failed(string reason) => new(MoveOutcome.Failed, reason);
}
