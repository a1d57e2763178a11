using System.ComponentModel;

namespace Strongroom.Client;

/// <summary>Rules that apply to a new secret or private key from the moment it exists, in addition to its attributes.</summary>
/// <param name="ShareWith">Names of crypto users who may use it at once.</param>
/// <param name="ManageQuorum">Number of approvals needed to manage it: 0, or 2 to 8.</param>
/// <param name="UseQuorum">Number of approvals needed to use it: 0, or 2 to 8.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KeyTerms(IReadOnlyList<string> ShareWith, ulong ManageQuorum = 0, ulong UseQuorum = 0)
{
    /// <summary>Only the owner can use the key, without approvals.</summary>
    public static KeyTerms None { get; } = new([]);

    internal WireKeyUser[]? Users => ShareWith.Count == 0 ? null : [.. ShareWith.Select(name => new WireKeyUser(name))];
}
