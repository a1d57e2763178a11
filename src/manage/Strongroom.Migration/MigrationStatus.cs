namespace Strongroom.Migration;

/// <summary>The exit status of every migration. People delete their old keys after a 0, so each doubt gives another status.</summary>
internal static class MigrationStatus
{
    public const int Done = 0;
    public const int Failed = 1;
    public const int OldKeysNeeded = 2;

    public static int Of(IReadOnlyCollection<MoveResult> results)
    {
        if (results.Any(result => result.Outcome == MoveOutcome.Failed))
        {
            return Failed;
        }

        return results.Count > 0 && results.All(result => result.IsDone) ? Done : OldKeysNeeded;
    }
}
