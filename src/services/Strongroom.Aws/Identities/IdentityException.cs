namespace Strongroom.Aws.Identities;

/// <summary>Accounts, users or keys can't be read, or the requested change is not possible.</summary>
public sealed class IdentityException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The error code in the IAM API.</summary>
    internal string Code { get; private init; } = "ServiceFailure";

    internal static IdentityException Missing(string message) => new(message) { Code = "NoSuchEntity" };

    internal static IdentityException Exists(string message) => new(message) { Code = "EntityAlreadyExists" };

    internal static IdentityException Limit(string message) => new(message) { Code = "LimitExceeded" };

    internal static IdentityException InUse(string message) => new(message) { Code = "DeleteConflict" };

    internal static IdentityException Denied(string message) => new(message) { Code = "AccessDenied" };

    internal static IdentityException Invalid(string message) => new(message) { Code = "InvalidInput" };

    internal static IdentityException Malformed(string message, Exception inner) => new(message, inner) { Code = "MalformedPolicyDocument" };
}
