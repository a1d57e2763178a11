namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>One of the secrets with which an application can log in.</summary>
/// <param name="Kind">Such as "access key".</param>
/// <param name="Name">The id or name of the credential. It is never secret.</param>
public sealed record Credential(string Kind, string Name)
{
    public const string FormerPassword = "former password";

    /// <summary>Null if no use is known.</summary>
    public DateTimeOffset? LastUsed { get; init; }

    /// <summary>When it stops working. Null: never.</summary>
    public DateTimeOffset? Ends { get; init; }

    /// <summary>"active", "disabled", "locked" or "revoked".</summary>
    public string State { get; init; } = "active";

    public static string Describe(IEnumerable<Credential> credentials) =>
        string.Join(", ", credentials.Select(credential => $"the {credential.Kind} {credential.Name}"));
}
