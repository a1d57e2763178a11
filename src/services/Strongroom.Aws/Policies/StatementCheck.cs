namespace Strongroom.Aws.Policies;

/// <summary>Finds statements that don't mean what they say. Stored policies may have them, so only new policies are refused.</summary>
internal static class StatementCheck
{
    /// <exception cref="PolicyException">AWS refuses a statement, or it would allow more than it seems to.</exception>
    public static void RequireNew(Statement[] statements)
    {
        Statement.RequireVersion(statements);
        foreach (var (statement, number) in statements.Select((statement, at) => (statement, at + 1)))
        {
            if (FindWrongName(statement) is { } wrong)
            {
                throw new PolicyException($"Statement {number}: {wrong}.");
            }

            if (!statement.IsDenial && Array.Find(statement.Conditions, one => one.IsOverlyPermissive) is { } condition)
            {
                throw new PolicyException(
                    $"OverlyPermissiveCondition: ForAllValues with the single-valued condition key {condition.Key} also matches requests that lack the key. Remove ForAllValues."
                );
            }

            if (FindEmptyRestriction(statement) is { } empty)
            {
                throw new PolicyException($"Statement {number}: {empty}.");
            }
        }
    }

    /// <summary>Says for each statement that can never apply why that is so.</summary>
    public static IEnumerable<string> FindIdle(Statement[] statements, bool admitsProviders = false) =>
        from numbered in statements.Select((statement, at) => (Cause: FindIdleCause(statement, admitsProviders), Number: at + 1))
        where numbered.Cause is not null
        select $"statement {numbered.Number} never applies, because {numbered.Cause}";

    private static string? FindWrongName(Statement statement)
    {
        if (Array.Find(statement.Resources, IsNoArn) is { } resource)
        {
            return $"Resource {resource} must be in ARN format or \"*\"";
        }

        var unknown = statement.Principals?.OtherKinds.FirstOrDefault(kind => kind is not ("Service" or "Federated" or "CanonicalUser"));
        return unknown is null ? null : $"{unknown} is not a kind of principal. Write AWS, in capitals";
    }

    private static string? FindEmptyRestriction(Statement statement)
    {
        // A misspelt action is harmless only where it would allow something.
        if (statement.IsDenial != statement.ExceptActions && Array.Find(statement.Actions, PolicyAction.IsUnknown) is { } action)
        {
            return $"there is no action {action}, so the statement would not keep anybody from it{Suggest(action)}";
        }

        if (statement is { IsDenial: true, Resources: not [] } && Actions(statement) is [_, ..] named && !named.Any(one => IsAbout(statement, one)))
        {
            return $"it would deny nothing, because {OtherResources(named[0])}";
        }

        if (
            statement is { IsDenial: false, ExceptResources: true }
            && Actions(statement) is [_, ..] allowed
            && !allowed.Any(one => Array.Exists(statement.Resources, one.CanBeAbout))
        )
        {
            return $"its NotResource would except nothing, because {OtherResources(allowed[0])}";
        }

        return null;
    }

    private static string? FindIdleCause(Statement statement, bool admitsProviders)
    {
        var named = Actions(statement);
        var fitting = named?.Where(action => IsAbout(statement, action)).ToArray();
        return statement.Principals is { Names: [], Except: false } others && !(admitsProviders && others.Federated is not [])
                ? $"no caller is a principal of the kind {string.Join(" or ", others.OtherKinds)}"
            : statement is { Actions: [], ExceptActions: false } or { Resources: [], ExceptResources: false } ? "it lacks Action or Resource"
            : !statement.ExceptResources && Array.TrueForAll(statement.Resources, IsNoArn) ? $"{statement.Resources[0]} is not an ARN"
            : named is [] ? $"there is no action {statement.Actions[0]}"
            : fitting is [] ? OtherResources(named![0])
            : Array.Find(statement.Conditions, one =>
                one.NeedsValue
                && (ConditionKeys.IsAlwaysAbsent(one.Key) || (fitting?.Any(action => action.CanHave(one.Key)) == false && !IsKeptForDenials(statement, one)))
            )
                is { } condition
                ? $"its requests have no value for {condition.Key}"
            : null;
    }

    // See PolicyRequest.ContextOfDenials.
    private static bool IsKeptForDenials(Statement statement, Condition condition) =>
        statement.IsDenial && condition.Key.Equals("kms:EncryptionAlgorithm", StringComparison.OrdinalIgnoreCase);

    // Returns null if the statement may also name actions that the table lacks.
    private static PolicyAction[]? Actions(Statement statement) =>
        statement.ExceptActions || !Array.TrueForAll(statement.Actions, action => PolicyAction.IsComplete(action) || PolicyAction.All.ContainsKey(action))
            ? null
            : [.. statement.Actions.SelectMany(Matching)];

    private static IEnumerable<PolicyAction> Matching(string pattern) =>
        PolicyAction.All.Values.Where(action => Wildcards.Match(pattern, action.Name, context: null, ignoreCase: true));

    private static string Suggest(string action) =>
        action.Equals("kms:ReEncrypt", StringComparison.OrdinalIgnoreCase) ? ". Write kms:ReEncrypt*"
        : Files.Spelling.Nearest(action, PolicyAction.All.Keys) is { } nearest ? $". The nearest action is {nearest}"
        : "";

    private static bool IsAbout(Statement statement, PolicyAction action) => statement.ExceptResources || Array.Exists(statement.Resources, action.CanBeAbout);

    private static bool IsNoArn(string resource) => resource != "*" && !resource.StartsWith("arn:", StringComparison.Ordinal);

    private static string OtherResources(PolicyAction action) =>
        action.Resources is ["*"]
            ? $"{action.Name} has no resource, and needs \"Resource\": \"*\""
            : $"{action.Name} is checked on other resources, such as arn:aws:{action.OwnerOfResources}:REGION:ACCOUNT:{action.Resources[0]}…";
}
