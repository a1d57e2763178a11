namespace Strongroom.Aws.Identities;

/// <summary>An IAM policy of a user, role or group.</summary>
/// <param name="Name">Unique for its owner.</param>
/// <param name="Document">The policy in JSON, as it was given.</param>
public sealed record UserPolicy(string Name, string Document);
