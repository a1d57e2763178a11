namespace Strongroom.Aws;

/// <summary>The principal that signed a request.</summary>
/// <param name="AccountId">12 digits.</param>
/// <param name="Arn">For example arn:aws:iam::000000000001:user/alice.</param>
/// <param name="UserId">The principal's unique id, such as AIDA…</param>
public sealed record Caller(string AccountId, string Arn, string UserId)
{
    /// <summary>The role of a session. Null for a user.</summary>
    public string? RoleArn { get; init; }

    /// <summary>
    /// ARN of the user who assumed the role, directly or through other roles. Null for a user.
    /// For a web identity, the ARN of its provider, a colon and its subject.
    /// </summary>
    public string? TakenOnBy { get; init; }

    /// <summary>The access key that signed the request: AKIA…, or ASIA… for a session. Null if the request had no signature of AWS.</summary>
    public string? AccessKeyId { get; init; }

    /// <summary>When the temporary credentials were issued. Null if the caller signs with an access key.</summary>
    public DateTimeOffset? SessionBegan { get; init; }

    /// <summary>Null unless the caller is a role's session with policies, tags or a web identity.</summary>
    public SessionScope? Scope { get; init; }

    /// <summary>The ARN that policies and grants contain. For a session, this is the ARN of its role.</summary>
    public string PrincipalArn => RoleArn ?? Arn;

    /// <summary>Unique id of the user, or of the session's role.</summary>
    public string PrincipalId { get; } = UserId.Split(':', 2)[0];

    /// <summary>Whether a policy or grant for this principal, an ARN or a unique id, applies to the caller.</summary>
    public bool Is(string principal) => principal == Arn || principal == RoleArn || principal == PrincipalId || principal == UserId;
}
