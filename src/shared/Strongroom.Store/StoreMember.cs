namespace Strongroom.Store;

/// <summary>One server of a store that runs on several.</summary>
/// <param name="Name">the name that its administrator gave it</param>
/// <param name="Address">HOST:PORT; empty if it was added but has not started yet</param>
/// <param name="Trouble">why it can't be used; null if it can</param>
public sealed record StoreMember(string Name, string Address, string? Trouble)
{
    /// <summary>Follows the name of a member that copies the records, but does not vote.</summary>
    public const string LearnerEnding = " (learner)";
}
