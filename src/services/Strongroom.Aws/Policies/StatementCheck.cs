namespace Strongroom.Aws.Policies;

/// <summary>Finds statements that don't mean what they say. Stored policies may have them, so only new policies are refused.</summary>
internal static class StatementCheck
{
    /// <exception cref="PolicyException">AWS refuses a statement, or it would allow more than it seems to.</exception>
    public static void RequireValidAsNew(Statement[] statements, bool admitsProviders = false)
    {
        Statement.RequireVersion(statements);
        foreach (var (index, statement) in statements.Index())
        {
            var number = index + 1;
            if (FindWrongName(statement) is { } wrong)
            {
                throw new PolicyException($"Statement {number}: {wrong}.");
            }

            if (!statement.IsDenial && Array.Find(statement.Conditions, candidate => candidate.IsOverlyPermissive) is { } condition)
            {
                throw new PolicyException(
                    $"OverlyPermissiveCondition: ForAllValues with the single-valued condition key {condition.Key} also matches requests that lack the key. Remove ForAllValues."
                );
            }

            if (FindUselessRestriction(statement) is { } useless)
            {
                throw new PolicyException($"Statement {number}: {useless}.");
            }

            if (statement.IsDenial && FindWhyDeniesNothing(statement, admitsProviders) is { } cause)
            {
                throw new PolicyException($"Statement {number}: it would deny nothing, because {cause}.");
            }

            if (FindUselessResource(statement) is { } resource)
            {
                throw new PolicyException($"Statement {number}: {resource}.");
            }
        }
    }

    /// <summary>Requires each Deny to cover an action of this service. The policy applies to no others.</summary>
    public static void RequireDenialsCover(string service, Statement[] statements)
    {
        var index = Array.FindIndex(statements, statement => statement.IsDenial && !CanNameActionOf(statement, service));
        if (index >= 0)
        {
            throw new PolicyException($"Statement {index + 1}: it would deny nothing, because this policy applies only to the actions {service}:*.");
        }
    }

    /// <summary>Explains each statement that never applies, or that restricts less than it seems to.</summary>
    public static IEnumerable<string> FindIneffective(Statement[] statements, bool admitsProviders = false) =>
        from numbered in statements.Index()
        let finding = FindWhyNeverApplies(numbered.Item, admitsProviders) is { } cause ? $"never applies, because {cause}" : FindIneffectivePart(numbered.Item)
        where finding is not null
        select $"statement {numbered.Index + 1} {finding}";

    /// <summary>Lists statements that allow less since release 0.10, and why the policy would now be refused.</summary>
    /// <param name="requireNew">Checks the stored policy as if it were new, and throws if it is invalid.</param>
    public static List<string> FindOutdated(IEnumerable<Statement> statements, Func<object> requireNew)
    {
        List<string> findings =
        [
            .. from numbered in statements.Index()
            where !numbered.Item.IsDenial
            from condition in numbered.Item.Conditions
            let change = condition.DescribeNarrowing()
            where change is not null
            select $"statement {numbered.Index + 1} is read more strictly since release 0.10: {change}",
        ];
        try
        {
            requireNew();
        }
        catch (PolicyException refusal)
        {
            findings.Add($"it still applies, but would be refused as a new policy: {refusal.Message.TrimEnd('.')}");
        }

        return findings;
    }

    private static bool CanNameActionOf(Statement statement, string service) =>
        statement.ExceptActions
            ? !statement.Actions.Contains($"{service}:*", StringComparer.OrdinalIgnoreCase)
            : Array.Exists(statement.Actions, action => Wildcards.Match(action.Split(':')[0], service, context: null, ignoreCase: true));

    private static string? FirstFault(IEnumerable<string> names, Func<string, string?> check) => names.Select(check).FirstOrDefault(fault => fault is not null);

    private static string? FindWrongName(Statement statement)
    {
        if (FirstFault(statement.Resources, ResourceCheck.FindMalformed) is { } malformed)
        {
            return malformed;
        }

        if (Array.Find(statement.Actions, action => action.Split(':')[0].Any(char.IsWhiteSpace)) is { } spaced)
        {
            return $"the service of the action '{spaced}' contains a space";
        }

        // Condition keys for OIDC tokens begin with the issuer's name, which can be anything. WebTrust checks those.
        var isForTokens = statement.Principals is { Federated: not [] };
        var conditionKeys = statement.Conditions.SelectMany(condition => condition.Keys);
        if (!isForTokens && FirstFault(conditionKeys, ServiceNames.FindTypo) is { } typo)
        {
            return $"a condition key is misspelt: {typo}";
        }

        var unknown = statement.Principals?.OtherKinds.FirstOrDefault(kind => kind is not ("Service" or "Federated" or "CanonicalUser"));
        return unknown is null ? null : $"{unknown} is not a kind of principal. Write AWS, in capitals";
    }

    // Finds an action or resource that is listed to restrict access, but matches nothing. Null if there is none.
    private static string? FindUselessRestriction(Statement statement)
    {
        // A Deny with Action and an Allow with NotAction restrict. A misspelt action there would restrict nothing.
        var restrictsActions = statement.IsDenial != statement.ExceptActions;
        if (restrictsActions && Array.Find(statement.Actions, PolicyAction.IsUnknown) is { } action)
        {
            return $"there is no action {action}, so the statement would not keep anybody from it{SuggestAction(action)}";
        }

        if (restrictsActions && FirstFault(statement.Actions, ServiceNames.FindTypo) is { } typo)
        {
            return typo;
        }

        if (RestrictsResources(statement) && FirstFault(statement.Resources, ResourceCheck.FindUnmatchable) is { } unmatchable)
        {
            return unmatchable;
        }

        // In an Allow, NotResource must name a resource to which one of the allowed actions can apply.
        var allowed = statement is { IsDenial: false, ExceptResources: true } ? KnownActionsOf(statement) : null;
        bool HasListedResource(PolicyAction allowedAction) => Array.Exists(statement.Resources, allowedAction.CanBeAbout);
        if (allowed is [_, ..] && !allowed.Any(HasListedResource))
        {
            return $"its NotResource would except nothing, because {DescribeExpectedResource(allowed[0])}";
        }

        return null;
    }

    // True for a Deny with Resource, and for an Allow with NotResource.
    private static bool RestrictsResources(Statement statement) => statement.IsDenial != statement.ExceptResources;

    // Returns why a Deny can never apply, or null. Requests from AWS's services, networks or organisations never
    // occur here, but a Deny for them is accepted.
    private static string? FindWhyDeniesNothing(Statement statement, bool admitsProviders)
    {
        if (!admitsProviders && statement.Principals is { Names: [], Federated: not [], Except: false })
        {
            return "a web identity calls as its role. Name the role, or test aws:FederatedProvider";
        }

        return FindContradiction(statement) ?? ConditionCheck.FindImpossible(statement.Conditions);
    }

    private static string? FindWhyNeverApplies(Statement statement, bool admitsProviders)
    {
        var admitsWebIdentity = admitsProviders && statement.Principals is { Federated: not [] };
        if (statement.Principals is { Names: [], Except: false } principals && !admitsWebIdentity)
        {
            return $"no caller is a principal of the kind {string.Join(" or ", principals.OtherKinds)}";
        }

        return FindContradiction(statement)
            ?? FindMissingValue(statement, condition => ConditionKeys.IsAlwaysAbsent(condition.Key))
            ?? ConditionCheck.FindImpossible(statement.Conditions);
    }

    // Finds a KMS resource that is meant to restrict access, but never matches the statement's actions.
    private static string? FindUselessResource(Statement statement)
    {
        if (!RestrictsResources(statement))
        {
            return null;
        }

        var actions = PolicyAction.Matching("*").Where(action => statement.CoversAction(action.Name)).ToArray();
        static bool IsKmsArn(string resource) => Wildcards.ArnParts(resource) is [_, _, "kms", _, _, _];
        bool FitsAnAction(string resource) => actions.Any(action => action.CanBeAbout(resource));
        var unused = Array.Find(statement.Resources, resource => IsKmsArn(resource) && !FitsAnAction(resource));
        return unused is null
            ? FirstFault(statement.Resources, ResourceCheck.FindWrongKeyId)
            : $"none of its actions is checked on {unused}. {ResourceCheck.UseKeyIdHint}";
    }

    // Describes a value, resource or action without effect, or returns null. Such statements are not refused.
    private static string? FindIneffectivePart(Statement statement)
    {
        // A wrong value restricts nothing in a plain condition of a Deny, or in a negated condition of an Allow.
        var restrictions = statement.Conditions.Where(condition => condition.IsNegated != statement.IsDenial);
        if (restrictions.Select(ConditionCheck.FindWrongValue).OfType<string>().FirstOrDefault() is { } wrong)
        {
            return $"has a value without effect: {wrong}";
        }

        if (!RestrictsResources(statement))
        {
            return null;
        }

        var alias = Array.Find(statement.Resources, resource => resource.Contains(":alias/", StringComparison.Ordinal));
        bool IsCoveredKeyAction(PolicyAction action) => action.Resources is ["key/"] && statement.CoversAction(action.Name);
        if (alias is not null && PolicyAction.All.Values.Any(IsCoveredKeyAction))
        {
            return $"protects only the alias {alias}, and not its key. {ResourceCheck.UseKeyIdHint}";
        }

        var actionNames = statement.ExceptActions ? [] : statement.Actions;
        var exactNames = actionNames.Where(name => !name.Contains('*', StringComparison.Ordinal));
        var listed = exactNames.SelectMany(PolicyAction.Matching);
        return listed.FirstOrDefault(action => !CanCoverResourcesOf(statement, action)) is { } missed
            ? $"has an action without effect: {DescribeExpectedResource(missed)}"
            : null;
    }

    // Returns why no request can have the statement's actions, resources, principals and condition keys, or null.
    private static string? FindContradiction(Statement statement)
    {
        if (statement is { Actions: [], ExceptActions: false } or { Resources: [], ExceptResources: false })
        {
            return "it lacks Action or Resource";
        }

        if (statement.Principals is { Names: [], OtherKinds: [], Except: false })
        {
            return "its Principal is empty";
        }

        var exceptsAllActions = statement.ExceptActions && statement.Actions.Contains("*");
        var exceptsAllResources = statement.ExceptResources && statement.Resources.Contains("*");
        var exceptsEverybody = statement.Principals is { Except: true } excepted && excepted.Names.Contains("*");
        if (exceptsAllActions || exceptsAllResources || exceptsEverybody)
        {
            return "it excepts everything";
        }

        if (!statement.ExceptResources && Array.TrueForAll(statement.Resources, ResourceCheck.IsNotArn))
        {
            return $"{statement.Resources[0]} is not an ARN";
        }

        if (KnownActionsOf(statement) is not { } actions)
        {
            var hasOneAction = !statement.ExceptActions && statement.Actions.Length == 1;
            return hasOneAction ? ServiceNames.FindTypo(statement.Actions[0]) : null;
        }

        if (actions is [])
        {
            return $"there is no action {statement.Actions[0]}";
        }

        var possibleActions = Array.FindAll(actions, action => CanCoverResourcesOf(statement, action));
        return possibleActions is [] ? DescribeExpectedResource(actions[0]) : FindMissingValue(statement, LacksKey);

        bool LacksKey(Condition condition)
        {
            var someActionHasKey = possibleActions.Any(action => action.CanHave(condition.Key));
            return !someActionHasKey && !IsKeptForDenials(statement, condition);
        }
    }

    private static string? FindMissingValue(Statement statement, Predicate<Condition> isMissing)
    {
        var unmet = Array.Find(statement.Conditions, condition => condition.NeedsValue && isMissing(condition));
        return unmet is null ? null : $"its requests have no value for {unmet.Key}";
    }

    // Some actions have no kms:EncryptionAlgorithm. PolicyRequest.ContextOfDenials still provides it to a Deny.
    private static bool IsKeptForDenials(Statement statement, Condition condition) =>
        statement.IsDenial && condition.Key.Equals("kms:EncryptionAlgorithm", StringComparison.OrdinalIgnoreCase);

    // Returns the actions that the statement names. Null if it may also name actions that PolicyAction lacks.
    private static PolicyAction[]? KnownActionsOf(Statement statement)
    {
        static bool IsInTable(string action) => PolicyAction.IsComplete(action) || PolicyAction.All.ContainsKey(action);
        var areAllKnown = !statement.ExceptActions && Array.TrueForAll(statement.Actions, IsInTable);
        return areAllKnown ? [.. statement.Actions.SelectMany(PolicyAction.Matching)] : null;
    }

    private static string SuggestAction(string action)
    {
        if (action.Equals("kms:ReEncrypt", StringComparison.OrdinalIgnoreCase))
        {
            return ". Write kms:ReEncrypt*";
        }

        return Files.Spelling.Nearest(action, PolicyAction.ListNames()) is { } nearest ? $". The nearest action is {nearest}" : "";
    }

    private static bool CanCoverResourcesOf(Statement statement, PolicyAction action) =>
        statement.ExceptResources || Array.Exists(statement.Resources, action.CanBeAbout);

    private static string DescribeExpectedResource(PolicyAction action) =>
        action.Resources is ["*"]
            ? $"{action.Name} has no resource, and needs \"Resource\": \"*\""
            : $"{action.Name} is checked on other resources, such as arn:aws:{action.OwnerOfResources}:{(action.OwnerOfResources == "iam" ? "" : "REGION")}:ACCOUNT:{action.Resources[0]}…";
}
