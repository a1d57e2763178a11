namespace Strongroom.Hsm.KeyLifecycle;

/// <summary>The owner and users of a key, and how many approvals it needs.</summary>
/// <param name="Owner">The crypto-user who created it.</param>
/// <param name="SharedWith">Crypto-users who may use it, ordered by name.</param>
/// <param name="ManageQuorum">Number of approvals needed to manage it; 0: none.</param>
/// <param name="UseQuorum">Number of approvals needed to use it; 0: none.</param>
public sealed record KeyInfo(string Owner, IReadOnlyList<string> SharedWith, int ManageQuorum, int UseQuorum)
{
    /// <summary>When the key was created in this cluster.</summary>
    public DateTimeOffset Created { get; init; }

    /// <summary>The time since this HSM last used the key. Null if it has not used the key since it started.</summary>
    public TimeSpan? UnusedFor { get; init; }
}
