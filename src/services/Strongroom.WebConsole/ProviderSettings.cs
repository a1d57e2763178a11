namespace Strongroom.WebConsole;

/// <summary>An OpenID Connect provider.</summary>
/// <param name="Issuer">The provider's URL, exactly as in its tokens.</param>
/// <param name="Scopes">The scopes to request, separated by spaces.</param>
/// <param name="Roles">A person gets the role of the first entry whose group the person is in.</param>
public sealed record ProviderSettings(string Issuer, string ClientId, string GroupsClaim, string Scopes, GroupRole[] Roles)
{
    /// <summary>The claim with the name for the logs. Null: the verified e-mail address, or else the subject.</summary>
    public string? NameClaim { get; init; }

    /// <summary>The client secret. Null for a public client.</summary>
    public string? ClientSecret { get; init; }

    /// <summary>The certificates of a private CA, in PEM. Null: the system's CAs.</summary>
    public string? Authorities { get; init; }

    // The default implementation would print the secret.
    public override string ToString() => Issuer;
}

/// <param name="Group">A group at the provider.</param>
/// <param name="RoleId">The role's unique id, so that a later role with the same name is not meant.</param>
public sealed record GroupRole(string Group, string RoleId);
