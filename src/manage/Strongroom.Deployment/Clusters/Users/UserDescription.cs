namespace Strongroom.Deployment.Clusters.Users;

/// <summary>A user as <c>user list</c> shows it.</summary>
/// <param name="Role">The role as in cloudhsm-cli: admin, crypto-user and so on.</param>
/// <param name="Locked">Whether the user is locked after five wrong passwords.</param>
public sealed record UserDescription(string Name, string Role, bool Locked);
