namespace Strongroom.Hsm.Users;

/// <summary>One page of users, ordered by name.</summary>
/// <param name="Users">At most 256.</param>
public sealed record UserPage(IReadOnlyList<UserSummary> Users, bool More);
