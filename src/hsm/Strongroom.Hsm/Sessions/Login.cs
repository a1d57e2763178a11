using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Sessions;

/// <summary>A login of a user in an instance. It is valid as long as the user's credentials have the same generation.</summary>
/// <param name="Generation">Generation of the credentials with which the user logged in.</param>
/// <param name="PasswordGiven">When the password itself was given. The age of the login is counted from then.</param>
internal sealed record Login(UserId User, string Name, Role Role, ulong Generation, Moment PasswordGiven)
{
    // Written by the one request that changes the user's credentials from this login (CallingInstance.LoginGate). Read by every thread.
    private ulong _nextGeneration = Generation;

    /// <summary>The <see cref="LoginCutoff"/> when the password was given. A ticket can't claim a later epoch than that of its own key.</summary>
    public ulong Epoch { get; init; }

    /// <summary>Call this before the user's credentials are changed from this login. The change will then not end the login.</summary>
    public void AcceptNextGeneration(ulong generation) => Volatile.Write(ref _nextGeneration, generation);

    /// <summary>Whether the user's credentials are unchanged since this login, or were changed by this login.</summary>
    public bool MatchesCredentials(UserRecord user) =>
        user.Role == Role && (user.Generation == Generation || user.Generation == Volatile.Read(ref _nextGeneration));

    public bool Equals(Login? other) =>
        other is not null && (User, Name, Role, Generation, PasswordGiven) == (other.User, other.Name, other.Role, other.Generation, other.PasswordGiven);

    public override int GetHashCode() => HashCode.Combine(User, Generation);
}
