namespace Strongroom.Aws.Policies;

/// <summary>A policy that belongs to a resource, such as a KMS key.</summary>
public sealed class ResourcePolicy
{
    /// <summary>The maximum number of characters in a key policy, without white space.</summary>
    public const int MaxKeyPolicyLength = 32768;

    // AWS's limit for a role's trust policy.
    private const int MaxTrustLength = 4096;
    private readonly Statement[] _statements;
    private readonly string? _document;

    private ResourcePolicy(Statement[] statements, string? document = null)
    {
        _statements = statements;
        _document = document;
        NeedsValues = Array.Exists(statements, statement => statement.NeedsValues);
    }

    /// <summary>Whether a decision can depend on the request's values of condition keys.</summary>
    public bool NeedsValues { get; }

    /// <summary>All accounts and users in the policy.</summary>
    public IEnumerable<string> Principals => _statements.SelectMany(statement => statement.Principals!.Names).Where(name => name != "*").Distinct();

    public IEnumerable<string> PrincipalsInDenials =>
        _statements.Where(rule => rule.IsDenial).SelectMany(rule => rule.Principals!.Names.Concat(rule.Principals.Federated));

    internal IEnumerable<string> Providers => _statements.SelectMany(statement => statement.Principals!.Federated);

    internal IReadOnlyList<Statement> Statements => _statements;

    public static int LengthOf(string document) => document.Count(letter => !char.IsWhiteSpace(letter));

    /// <param name="longest">Maximum length, see <see cref="LengthOf"/>.</param>
    /// <exception cref="PolicyException">The policy is malformed, or has a rule that this server does not support.</exception>
    public static ResourcePolicy Parse(string document, int longest) => new(new PolicyReader(longest, isOfResource: true).Read(document), document);

    /// <summary>Like <see cref="Parse"/>, but a statement without a resource applies to the resource that has the policy.</summary>
    public static ResourcePolicy ParseAboutItself(string document, int longest) =>
        WithDefaultResource(new PolicyReader(longest, isOfResource: true).Read(document), document);

    /// <summary>Checks a new policy. Policies that an earlier release has stored need not follow these rules.</summary>
    /// <exception cref="PolicyException">AWS would refuse the policy.</exception>
    public ResourcePolicy RequireValidAsNew(string service)
    {
        PolicyText.RequireUnicode(_document);
        StatementCheck.RequireValidAsNew(_statements);
        StatementCheck.RequireDenialsCover(service, _statements);
        var allowsByNotPrincipal = _statements.Any(statement => statement is { IsDenial: false, Principals.Except: true });
        return allowsByNotPrincipal
            ? throw new PolicyException("NotPrincipal can be used only with Effect Deny. With Allow, it would allow access to everybody else.")
            : this;
    }

    /// <summary>Replaces ARNs by unique ids, so that later users and roles with the same name don't match.</summary>
    /// <param name="ids">The unique ids by ARN. Principals without an id are not changed.</param>
    public ResourcePolicy WithPrincipalIds(IReadOnlyDictionary<string, string> ids)
    {
        string IdOrName(string name) => ids.GetValueOrDefault(name, name);
        return new(Array.ConvertAll(_statements, rule => WithNames(rule, rule.Principals!.Names.Select(IdOrName))));
    }

    /// <exception cref="PolicyException">The policy is malformed or not supported, or AWS would refuse it.</exception>
    public static ResourcePolicy ParseNewTrust(string document)
    {
        var trust = ParseTrust(document);
        if (trust._statements.Any(statement => statement.Principals!.Except))
        {
            throw new PolicyException("A trust policy can't have NotPrincipal.");
        }

        if (trust._statements.Any(statement => statement.Principals!.OtherKinds.Contains("CanonicalUser")))
        {
            throw new PolicyException("No caller is a principal of the kind CanonicalUser. Name a user, role or account under AWS.");
        }

        PolicyText.RequireUnicode(document);
        StatementCheck.RequireValidAsNew(trust._statements, admitsProviders: true);
        StatementCheck.RequireDenialsCover("sts", trust._statements);
        return WebTrust.ValidateNewPolicy(trust);
    }

    /// <summary>Removes these principals wherever being listed gives them access.</summary>
    public ResourcePolicy WithoutAllowing(string[] names)
    {
        return new(Array.ConvertAll(_statements, RemoveNames));

        static bool NamesGiveAccess(Statement rule) => rule is { IsDenial: false, Principals.Except: false } or { IsDenial: true, Principals.Except: true };

        Statement RemoveNames(Statement rule) => NamesGiveAccess(rule) ? WithNames(rule, rule.Principals!.Names.Except(names)) : rule;
    }

    /// <summary>Parses a role's trust policy. Its statements apply to the role, so they have no Resource.</summary>
    /// <exception cref="PolicyException">The policy is malformed, or has a rule that this server does not support.</exception>
    public static ResourcePolicy ParseTrust(string document)
    {
        var statements = new PolicyReader(MaxTrustLength, isOfResource: true).Read(document);
        return statements.Any(statement => statement.Resources.Length > 0 || statement.ExceptResources)
            ? throw new PolicyException("A statement of a trust policy can't have Resource.")
            : WithDefaultResource(statements, document);
    }

    /// <inheritdoc cref="StatementCheck.FindIneffective"/>
    public IEnumerable<string> FindIneffective() => StatementCheck.FindIneffective(_statements);

    /// <inheritdoc cref="StatementCheck.FindOutdated" path="/summary"/>
    public IEnumerable<string> FindOutdated(string service) => StatementCheck.FindOutdated(_statements, () => RequireValidAsNew(service));

    /// <summary>Describes the first Deny that does not cover the resource which has this policy. Null if there is none.</summary>
    /// <param name="inAnyRegion">Whether replicas in other regions may share the policy.</param>
    public string? FindMisdirectedDenial(string arn, bool inAnyRegion = false)
    {
        var index = Array.FindIndex(_statements, statement => statement.IsDenial && !statement.CanCover(arn, inAnyRegion));
        return index < 0 ? null : $"statement {index + 1} denies nothing, because this policy applies only to {arn}. Write \"Resource\": \"*\"";
    }

    /// <summary>Returns the policy without the conditions that a forecast can't decide.</summary>
    public ResourcePolicy RewriteForForecast(Outlook outlook) => NeedsValues ? new(UnknownValues.Rewrite(_statements, outlook)) : this;

    /// <summary>Describes the conditions that a forecast can't decide and that matter for a caller's request.</summary>
    public IEnumerable<string> DescribeUndecided(Caller caller, Outlook outlook, PolicyRequest request)
    {
        var forCaller = _statements.Where(rule => rule.Principals!.MatchCaller(caller, rule.IsDenial) != Policies.Principals.Match.None);
        return UnknownValues.Describe(forCaller, outlook, request);
    }

    /// <summary>Whether a statement without conditions allows something to every caller.</summary>
    public bool IsPublic =>
        Array.Exists(_statements, statement => statement is { IsDenial: false, Conditions: [] } && statement.Principals!.Names.Contains("*"));

    /// <summary>
    /// Lists each action that a statement could allow to a principal outside the account. An action is listed even
    /// if it has denials or conditions, unless a condition limits the statement to this account.
    /// </summary>
    /// <returns>Each entry also has the statement's conditions in words, and a text of the action's denials.</returns>
    public IEnumerable<(string Principal, string Action, string Conditions, string Denials)> FindOutsiders(
        string account,
        IEnumerable<string> actions,
        string resource
    ) =>
        from action in actions
        let denials = DenialsForOutsiders(account, action, resource)
        from statement in StatementsThatMayApply(action, resource)
        where !statement.IsDenial && !Array.Exists(statement.Conditions, condition => condition.AdmitsOnly(account))
        from principal in statement.Principals!.Names
        where IsOutside(principal, account)
        select (principal, action, DescribeConditions(statement), denials);

    /// <summary>Summarises the denials that can apply outside an account. Compare two texts to find changes.</summary>
    public string DenialsForOutsiders(string account, string action, string resource) =>
        string.Join(
            ';',
            from denial in StatementsThatMayApply(action, resource)
            let principals = denial.Principals!
            where denial.IsDenial && (principals.Except || principals.Names.Any(name => IsOutside(name, account)))
            let namesAndResources = string.Join(',', [.. principals.Names, .. denial.Resources])
            select $"{principals.Except} {namesAndResources} {DescribeConditions(denial)}"
        );

    public ResourceDecision Decide(Caller caller, PolicyRequest request)
    {
        var allowsCaller = false;
        var allowsAccount = false;
        foreach (var statement in _statements)
        {
            var match = statement.Principals!.MatchCaller(caller, statement.IsDenial);
            if (match == Policies.Principals.Match.None || !statement.AppliesTo(request))
            {
                continue;
            }

            if (statement.IsDenial)
            {
                return new ResourceDecision(IsDenied: true, AllowsCaller: false, AllowsAccount: false);
            }

            allowsCaller |= match == Policies.Principals.Match.Caller;
            allowsAccount |= match == Policies.Principals.Match.Account;
        }

        return new ResourceDecision(IsDenied: false, allowsCaller, allowsAccount);
    }

    // A principal is an account's number, or an ARN, whose fifth part is the account.
    private static bool IsOutside(string principal, string account) => principal != account && principal.Split(':').ElementAtOrDefault(4) != account;

    private static Statement WithNames(Statement statement, IEnumerable<string> names) =>
        statement with
        {
            Principals = statement.Principals! with { Names = [.. names] },
        };

    private IEnumerable<Statement> StatementsThatMayApply(string action, string resource) =>
        _statements.Where(statement => Widen(statement).AppliesTo(PolicyRequest.WithoutValues(action, resource)));

    // Assumes that a request matches all conditions, and all resources that have variables.
    private static Statement Widen(Statement statement)
    {
        var unconditional = statement with { Conditions = [] };
        var hasVariables = Array.Exists(statement.Resources, Wildcards.HasVariables);
        return hasVariables ? unconditional with { Resources = ["*"], ExceptResources = false } : unconditional;
    }

    private static string DescribeConditions(Statement statement)
    {
        string[] words = [.. statement.Conditions.Select(condition => condition.Words), .. DescribeVariableResources(statement)];
        return words is [] ? "" : $"if {string.Join(" and ", words)}";
    }

    private static string[] DescribeVariableResources(Statement statement) =>
        Array.Exists(statement.Resources, Wildcards.HasVariables)
            ? [$"the key {(statement.ExceptResources ? "is not" : "is")} {string.Join(" or ", statement.Resources)}"]
            : [];

    private static ResourcePolicy WithDefaultResource(Statement[] statements, string document) =>
        new(Array.ConvertAll(statements, rule => rule is { Resources: [], ExceptResources: false } ? rule with { Resources = ["*"] } : rule), document);
}
