namespace Strongroom.Aws;

/// <summary>The policies, tags and claims of a role's session. They are stored in its token. Each member is null if the session has none.</summary>
public sealed record SessionScope
{
    public string? Policy { get; init; }

    /// <summary>The unique ids of the managed session policies.</summary>
    public string[]? PolicyIds { get; init; }

    public Dictionary<string, string>? Tags { get; init; }

    /// <summary>The keys of the tags that pass to the sessions that this session begins.</summary>
    public string[]? TransitiveKeys { get; init; }

    /// <summary>The condition keys of a web identity.</summary>
    public Dictionary<string, string[]>? Claims { get; init; }

    // A server keeps the tokens that it has opened, so it parses the policy once.
    internal Policies.Policy[] ParsedPolicy => field ??= Policy is null ? [] : [Policies.Policy.Parse(Policy)];
}
