namespace Strongroom.Aws.Policies;

/// <summary>An IAM policy of a user, role or group.</summary>
public sealed class Policy
{
    /// <summary>Maximum length of an inline policy in characters, without white space.</summary>
    public const int MaxDocumentLength = 10_240;

    private readonly Statement[] _statements;
    private readonly string? _document;

    // Replaced as a whole, so threads need no lock.
    private volatile Rewritten? _rewritten;

    private sealed record Rewritten(Outlook Outlook, Policy Policy);

    private Policy(Statement[] statements, string? document = null)
    {
        _statements = statements;
        _document = document;
        NeedsValues = Array.Exists(statements, statement => statement.NeedsValues);
    }

    /// <summary>Whether a decision can depend on the request's values of condition keys.</summary>
    internal bool NeedsValues { get; }

    /// <exception cref="PolicyException">The document is malformed, or has a rule that this server does not support.</exception>
    public static Policy Parse(string document) => new(new PolicyReader(MaxDocumentLength, isOfResource: false).Read(document), document);

    /// <summary>Checks a new policy. Policies that an earlier release has stored need not follow these rules.</summary>
    /// <exception cref="PolicyException">The policy would not mean the same as in AWS.</exception>
    public Policy RequireValidAsNew()
    {
        PolicyText.RequireUnicode(_document);
        PolicyText.RequireValidIds(_document);
        StatementCheck.RequireValidAsNew(_statements);
        return this;
    }

    /// <inheritdoc cref="StatementCheck.FindIneffective"/>
    public IEnumerable<string> FindIneffective() => StatementCheck.FindIneffective(_statements);

    /// <inheritdoc cref="StatementCheck.FindOutdated" path="/summary"/>
    public IEnumerable<string> FindOutdated() => StatementCheck.FindOutdated(_statements, RequireValidAsNew);

    /// <summary>Whether the policy has a statement with this effect: Deny for true, Allow for false.</summary>
    internal bool HasEffect(bool denial) => Array.Exists(_statements, statement => statement.IsDenial == denial);

    /// <summary>Returns a policy of only the statements whose Action names this action, without wildcards.</summary>
    internal Policy FilterByExactAction(string action) =>
        new(Array.FindAll(_statements, rule => !rule.ExceptActions && rule.Actions.Contains(action, StringComparer.OrdinalIgnoreCase)));

    internal bool MayAllow(string action) => Array.Exists(_statements, statement => !statement.IsDenial && statement.CoversAction(action));

    /// <summary>Returns these policies without the conditions that a forecast can't decide.</summary>
    internal static Policy RewriteForForecast(IEnumerable<Policy> policies, Outlook outlook) =>
        new(UnknownValues.Rewrite(policies.SelectMany(policy => policy._statements), outlook));

    /// <summary>Returns the policy without the conditions that a forecast can't decide.</summary>
    /// <remarks>The last result is cached, because a report repeats this call for every KMS key.</remarks>
    internal Policy RewriteForForecast(Outlook outlook)
    {
        var last = _rewritten;
        if (last?.Outlook != outlook)
        {
            last = new Rewritten(outlook, RewriteForForecast([this], outlook));
            _rewritten = last;
        }

        return last.Policy;
    }

    internal static IEnumerable<string> DescribeUndecided(IEnumerable<Policy> policies, Outlook outlook, PolicyRequest request) =>
        UnknownValues.Describe(policies.SelectMany(policy => policy._statements), outlook, request);

    /// <summary>Decides by all policies of a caller. A Deny always wins. Without an Allow, the call is refused.</summary>
    public static Decision Decide(IEnumerable<Policy> policies, PolicyRequest request)
    {
        var decision = Decision.NotAllowed;
        var policyArray = policies as Policy[] ?? [.. policies]; // Looping over an array needs no enumerator.
        foreach (var policy in policyArray)
        {
            foreach (var statement in policy._statements)
            {
                if (!statement.AppliesTo(request))
                {
                    continue;
                }

                if (statement.IsDenial)
                {
                    return Decision.Denied;
                }

                decision = Decision.Allowed;
            }
        }

        return decision;
    }
}
