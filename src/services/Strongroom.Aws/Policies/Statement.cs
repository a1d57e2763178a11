namespace Strongroom.Aws.Policies;

/// <summary>A rule of a policy. It applies if the action, the resource and all conditions match.</summary>
/// <param name="Actions">Patterns, compared without regard to case.</param>
/// <param name="ExceptActions">True for NotAction: the statement applies to all other actions.</param>
/// <param name="ExceptResources">True for NotResource: the statement applies to all other resources.</param>
/// <param name="Conditions">All of them must be true.</param>
internal sealed record Statement(bool IsDenial, string[] Actions, bool ExceptActions, string[] Resources, bool ExceptResources, Condition[] Conditions)
{
    /// <summary>The callers that the statement applies to. Null in a user's own policy.</summary>
    public Principals? Principals { get; init; }

    public bool HasVariables { get; } = Array.Exists(Resources, Wildcards.HasVariables) || Array.Exists(Conditions, condition => condition.HasVariables);

    /// <summary>Whether the policy has the version 2012-10-17. AWS replaces variables only in such policies.</summary>
    public bool AllowsVariables { get; init; }

    /// <summary>Whether the result can depend on the request's values of condition keys.</summary>
    public bool NeedsValues => HasVariables || Conditions.Length > 0;

    /// <summary>
    /// Refuses a new policy that has variables but not the Version 2012-10-17. AWS would treat its variables as
    /// plain text. This server always replaces them, because policies stored by earlier releases rely on that.
    /// </summary>
    /// <exception cref="PolicyException">A statement has a variable that AWS would not replace.</exception>
    public static void RequireVersion(Statement[] statements)
    {
        if (Array.Exists(statements, statement => statement is { HasVariables: true, AllowsVariables: false }))
        {
            throw new PolicyException("Variables such as ${aws:username} work only in version 2012-10-17. Add \"Version\": \"2012-10-17\" to the policy.");
        }
    }

    /// <summary>Whether the statement applies to an action. With NotAction, it applies if no pattern matches.</summary>
    public bool CoversAction(string action) => ExceptActions != MatchesAny(Actions, action, context: null, ignoreCase: true);

    public bool AppliesTo(PolicyRequest request)
    {
        if (!CoversAction(request.Action))
        {
            return false;
        }

        // If a variable in Resource has several values, the match is ambiguous. To be safe, a Deny then applies.
        var variables = HasVariables ? request.Context : null;
        var isCovered = CoversResource(request.Resource, variables) || (IsDenial && variables is not null && HasAmbiguousResource(variables));
        if (!isCovered)
        {
            return false;
        }

        // An Allow must also match the values before Unicode normalisation, see Condition.Holds.
        var wasNormalized = variables is not null && variables != request.ExactContext;
        if (!IsDenial && wasNormalized && !CoversResource(request.Resource, request.ExactContext))
        {
            return false;
        }

        foreach (var condition in Conditions)
        {
            if (!condition.Holds(request, IsDenial))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether the statement can apply to a resource, with any values of its variables.</summary>
    /// <param name="inAnyRegion">Whether the same resource in another region counts too.</param>
    public bool CanCover(string arn, bool inAnyRegion)
    {
        if (ExceptResources)
        {
            return inAnyRegion || CoversResource(arn, variables: null);
        }

        var parts = arn.Split(':', 6);
        parts[3] = inAnyRegion ? "~" : parts[3]; // In a ValueForm, ~ stands for any text: here, any region.
        var form = string.Join(':', parts);
        var storedForm = Partitions.ToStored(form);
        return Array.Exists(Resources, pattern =>
            ValueForm.CanMatch(form, pattern, hasWildcards: true) || ValueForm.CanMatch(storedForm, pattern, hasWildcards: true)
        );
    }

    // Also tries the ARN with the partition "aws", because earlier releases used that partition in all regions.
    private bool CoversResource(string resource, IReadOnlyDictionary<string, string[]>? variables)
    {
        var stored = Partitions.ToStored(resource);
        var isListed = MatchesAny(Resources, resource, variables) || (stored != resource && MatchesAny(Resources, stored, variables));
        return ExceptResources ? !isListed : isListed;
    }

    private bool HasAmbiguousResource(IReadOnlyDictionary<string, string[]> context) =>
        Array.Exists(Resources, pattern => Wildcards.IsAmbiguous(pattern, context));

    private static bool MatchesAny(string[] patterns, string text, IReadOnlyDictionary<string, string[]>? context, bool ignoreCase = false)
    {
        foreach (var pattern in patterns)
        {
            if (Wildcards.Match(pattern, text, context, ignoreCase))
            {
                return true;
            }
        }

        return false;
    }
}
