namespace Strongroom.Hsm.Users;

/// <summary>A crypto-user as admins see it, with one page of its keys.</summary>
/// <param name="LastLogin">Null if the user has never logged in.</param>
/// <param name="FormerPasswordEnds">Null if no replaced password is valid.</param>
/// <param name="Owned">The number of the user's objects of all classes.</param>
public sealed record UserDetails(DateTimeOffset? LastLogin, DateTimeOffset? FormerPasswordEnds, int Owned, IReadOnlyList<UserKey> Keys, bool More)
{
    /// <summary>The user's first objects whose names the new owner uses too.</summary>
    public IReadOnlyList<UserKey> Namesakes { get; init; } = [];
}
