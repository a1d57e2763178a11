namespace Strongroom.Aws.Policies;

/// <summary>The rules of trust policies for callers with a token of an identity provider.</summary>
internal static class WebTrust
{
    public const string Action = "sts:AssumeRoleWithWebIdentity";

    private const string ProviderPrefix = "oidc-provider/";

    /// <summary>Checks a new trust policy. Public issuers sign tokens for all their customers, so each Allow must name a token's owner.</summary>
    /// <exception cref="PolicyException">An Allow names no owner, a Deny has no effect, or a provider is invalid.</exception>
    public static ResourcePolicy ValidateNewPolicy(ResourcePolicy trust)
    {
        foreach (var (at, statement) in trust.Statements.Index())
        {
            if (statement.IsDenial && !CanDenialApply(statement))
            {
                throw new PolicyException(
                    $"Statement {at + 1}: it would deny nothing, because its principals never call its actions. "
                        + $"Users and roles call sts:AssumeRole, and Federated principals call {Action}."
                );
            }

            if (FindUnknownIssuerKey(statement, trust) is { } key)
            {
                throw new PolicyException($"Statement {at + 1}: no token has a value for {key}. Begin the key with the provider's URL, without https://.");
            }

            foreach (var issuer in statement.Principals!.Federated.Select(IssuerOf))
            {
                bool NamesOwner(Condition condition) => TokenOwners.AdmitsOnlyOneOwner(condition, issuer);
                if (!statement.IsDenial && statement.CoversAction(Action) && !statement.Conditions.Any(NamesOwner))
                {
                    throw new PolicyException(
                        $"It would admit too many tokens of {issuer}. Add a condition StringEquals or StringLike on {issuer}:sub, "
                            + "or on a claim that names the owner, such as repository_id or a private issuer's groups. "
                            + "Its values must have a complete name before their first wildcard or variable, as in repo:OWNER/*."
                    );
                }
            }
        }

        return trust;
    }

    /// <summary>Checks a token against a trust policy. An Allow must name the provider. A Deny may name "*".</summary>
    /// <returns>Why the request is refused, or null if it is allowed. The text quotes the policy, so it is not for the caller.</returns>
    public static string? FindRefusalReason(ResourcePolicy trust, string providerArn, PolicyRequest request)
    {
        var relevant = trust
            .Statements.Select((statement, at) => (Statement: statement, Number: at + 1))
            .Where(rule => CoversProvider(rule.Statement, providerArn) && rule.Statement.CoversAction(request.Action))
            .ToArray();
        var denial = Array.Find(relevant, rule => rule.Statement.IsDenial && rule.Statement.AppliesTo(request));
        if (denial.Statement is not null)
        {
            return $"statement {denial.Number} of the trust policy denies it";
        }

        var allows = Array.FindAll(relevant, rule => !rule.Statement.IsDenial);
        var unmetConditions =
            from rule in allows
            from condition in rule.Statement.Conditions
            where !condition.Holds(request, isDenial: false)
            select $"statement {rule.Number} of the trust policy requires that {condition.Words}";
        return allows.Any(rule => rule.Statement.AppliesTo(request))
            ? null
            : string.Join("; ", unmetConditions.DefaultIfEmpty($"no statement of the trust policy allows it to {providerArn}"));
    }

    private static bool CoversProvider(Statement statement, string providerArn) =>
        statement.Principals!.Federated.Contains(providerArn) || (statement.IsDenial && statement.Principals.Names.Contains("*"));

    // Whether the principals of a Deny ever call its actions. Also true if the Deny would have an effect only in AWS.
    private static bool CanDenialApply(Statement denial)
    {
        var names = denial.Principals!.Names;
        var providers = denial.Principals.Federated;
        var isOnlyForAws = (names is [] && providers is []) || denial.CoversAction("sts:SetSourceIdentity") || denial.CoversAction("sts:SetContext");
        return isOnlyForAws
            || denial.CoversAction("sts:TagSession")
            || (names is not [] && denial.CoversAction("sts:AssumeRole"))
            || ((providers is not [] || names.Contains("*")) && denial.CoversAction(Action));
    }

    // Finds a condition key that begins with an unknown issuer, probably a typo. No token has a value for that key.
    private static string? FindUnknownIssuerKey(Statement statement, ResourcePolicy trust)
    {
        var namesOnlyProviders = statement.Principals is { Names: [], Federated: not [] };
        bool TrustsOnlyProviders() => !trust.Principals.Any() && trust.Providers.Any();
        var isForTokens = namesOnlyProviders || (statement.Principals!.Names is ["*"] && TrustsOnlyProviders());
        string[] prefixes = ["aws", "sts", "iam", .. trust.Providers.Select(IssuerOf)];
        bool HasKnownPrefix(string key) => prefixes.Any(prefix => key.StartsWith($"{prefix}:", StringComparison.OrdinalIgnoreCase));

        // A missing value is dangerous if a Deny needs it and so never applies, or if an Allow applies without it.
        var dangerous = statement.Conditions.Where(condition => condition.NeedsValue == statement.IsDenial);
        return isForTokens ? dangerous.Select(condition => condition.Key).FirstOrDefault(key => !HasKnownPrefix(key)) : null;
    }

    private static string IssuerOf(string arn) =>
        arn.Split(':', 6) is ["arn", "aws", "iam", "", { Length: 12 }, var resource]
        && resource.StartsWith(ProviderPrefix, StringComparison.Ordinal)
        && !resource.AsSpan().ContainsAny('*', '?')
            ? resource[ProviderPrefix.Length..]
            : throw new PolicyException(
                $"The Federated principal {arn} is not an OpenID Connect provider. Write arn:aws:iam::ACCOUNT:{ProviderPrefix}HOST/PATH."
            );
}
