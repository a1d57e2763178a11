namespace Strongroom.Aws.Identities;

/// <summary>Accounts, users or keys can't be read, or the requested change is not possible.</summary>
public sealed class IdentityException(string message, Exception? inner = null) : Exception(message, inner);
