namespace Strongroom.Aws.Policies;

/// <summary>The rules of trust policies for callers with a token of an identity provider.</summary>
internal static class WebTrust
{
    public const string Action = "sts:AssumeRoleWithWebIdentity";

    private const string Type = "oidc-provider/";

    // All subjects of GitHub and of GitLab begin with these.
    private static readonly string[] CommonBeginnings = ["repo:", "project_path:"];

    /// <summary>Checks a new trust policy. Public issuers sign tokens for all their customers, so each Allow must test the subject.</summary>
    /// <exception cref="PolicyException">A statement does not do so, or names something other than a provider.</exception>
    public static ResourcePolicy RequireNew(ResourcePolicy trust)
    {
        foreach (var statement in trust.Statements)
        {
            foreach (var issuer in statement.Principals!.Federated.Select(IssuerOf))
            {
                if (!statement.IsDenial && statement.Names(Action) && !statement.Conditions.Any(condition => TestsSubject(condition, issuer)))
                {
                    throw new PolicyException(
                        $"It would admit too many tokens of {issuer}. Add a condition StringEquals or StringLike on {issuer}:sub. "
                            + "Its values must have a complete name before their first wildcard or variable, as in repo:OWNER/*."
                    );
                }
            }
        }

        return trust;
    }

    /// <summary>Only an Allow that names the provider admits a token. A Deny also applies if it names everybody.</summary>
    /// <returns>Why the request is refused, or null if it is allowed. The text quotes the policy, so it is not for the caller.</returns>
    public static string? Refuse(ResourcePolicy trust, string providerArn, PolicyRequest request)
    {
        var named = trust
            .Statements.Select((statement, at) => (Statement: statement, Number: at + 1))
            .Where(one => one.Statement.Principals!.Federated.Contains(providerArn) || (one.Statement.IsDenial && one.Statement.Principals.Names.Contains("*")))
            .Where(one => one.Statement.Names(request.Action))
            .ToLookup(one => one.Statement.IsDenial);
        var failed =
            from one in named[false]
            from condition in one.Statement.Conditions
            where !condition.Holds(request, isDenial: false)
            select $"statement {one.Number} of the trust policy requires that {condition.Words}";
        return named[true].FirstOrDefault(one => one.Statement.AppliesTo(request)) is { Number: > 0 } denial
                ? $"statement {denial.Number} of the trust policy denies it"
            : named[false].Any(one => one.Statement.AppliesTo(request)) ? null
            : string.Join("; ", failed.DefaultIfEmpty($"no statement of the trust policy allows it to {providerArn}"));
    }

    private static string IssuerOf(string arn) =>
        arn.Split(':', 6) is ["arn", "aws", "iam", "", { Length: 12 }, var resource]
        && resource.StartsWith(Type, StringComparison.Ordinal)
        && !resource.AsSpan().ContainsAny('*', '?')
            ? resource[Type.Length..]
            : throw new PolicyException($"The Federated principal {arn} is not an OpenID Connect provider. Write arn:aws:iam::ACCOUNT:{Type}HOST/PATH.");

    // Every token has a subject, but the other claim can be missing.
    private static bool TestsSubject(Condition condition, string issuer) =>
        (
            condition.Key.Equals($"{issuer}:sub", StringComparison.OrdinalIgnoreCase)
            || (condition.Key.Equals($"{issuer}:job_workflow_ref", StringComparison.OrdinalIgnoreCase) && condition.NeedsValue)
        )
        && condition.RequiredPatterns is [_, ..] patterns
        && patterns.All(pattern => pattern.IndexOfAny(['*', '?', '$']) is var at && (at < 0 || NamesOwner(condition.Key, pattern[..at])));

    // Anybody can register acme-2, which repo:acme* would admit. An owner's name ends with a slash, or with @ and its id.
    private static bool NamesOwner(string key, string beginning) =>
        beginning.AsSpan().ContainsAny('/', '@')
        || (
            key.EndsWith(":sub", StringComparison.OrdinalIgnoreCase)
            && !CommonBeginnings.Any(common => common.StartsWith(beginning, StringComparison.Ordinal) || beginning.StartsWith(common, StringComparison.Ordinal))
        );
}
