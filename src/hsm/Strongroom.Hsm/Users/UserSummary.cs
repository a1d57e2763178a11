namespace Strongroom.Hsm.Users;

/// <summary>A user, as shown to every client.</summary>
/// <param name="Name">Lower case, at most 31 characters of [a-z0-9_].</param>
/// <param name="Role">The role of the user. Name and role together identify a user.</param>
/// <param name="Locked">Whether the user is locked after five wrong passwords.</param>
/// <param name="MultiFactor">Whether a login needs a signature in addition to the password.</param>
/// <param name="Approves">Whether the user has registered a key for approvals.</param>
public sealed record UserSummary(string Name, Role Role, bool Locked, bool MultiFactor = false, bool Approves = false);
