namespace Strongroom.Aws.Identities;

/// <summary>A change of accounts, users, roles or groups that a command, the console or the IAM API asks for.</summary>
/// <param name="Name">A row of <see cref="IdentityOperations"/>.</param>
/// <param name="Account">Null: the first account.</param>
/// <param name="Input">The members that were given, by their names in AWS IAM. Lists are in JSON.</param>
public sealed record IdentityOperation(string Name, string? Account, Dictionary<string, string> Input);
