namespace Strongroom.Hsm.KeyLifecycle;

/// <summary>The users of a new secret or private key, and how many approvals it needs. Set when the key is created.</summary>
/// <param name="ShareWith">Names of crypto-users who may use it from the beginning.</param>
/// <param name="ManageQuorum">Number of approvals needed to manage the key: 0, or 2 to 8. It can't be changed.</param>
/// <param name="UseQuorum">Number of approvals needed to use the key: 0, or 2 to 8. It can't be changed.</param>
public sealed record KeyTerms(IReadOnlyList<string> ShareWith, int ManageQuorum = 0, int UseQuorum = 0)
{
    /// <summary>Only the owner can use the key, and no approvals are needed.</summary>
    public static KeyTerms None { get; } = new([]);

    /// <summary>Whether the key is created only if its owner has no such token key. See <see cref="TokenObjects.HasKeyWithSameLabel"/>.</summary>
    public bool IsUnique { get; init; }
}
