namespace Strongroom.Aws.Policies;

/// <summary>Finds conditions that no request can meet. A doubtful condition is not reported. Each search returns the cause, or null.</summary>
internal static class ConditionCheck
{
    private static readonly Dictionary<string, string[]> NoVariables = [];

    public static string? FindImpossible(Condition[] conditions)
    {
        var needingMatch = conditions.Where(item => item is { IsNegated: false, NeedsValue: true, Wanted: not [] });
        foreach (var condition in needingMatch)
        {
            if (!Array.Exists(condition.Wanted, wanted => CanMatch(condition, wanted)))
            {
                return FindWrongValue(condition);
            }
        }

        var contradictory = conditions
            .Where(item => !item.HasVariables)
            .GroupBy(item => item.Key, StringComparer.OrdinalIgnoreCase)
            .FirstOrDefault(onSameKey => Contradict(onSameKey.Key, [.. onSameKey]));
        return contradictory is null ? null : $"no value of {contradictory.Key} meets all its conditions. Write one statement for each alternative";
    }

    public static string? FindWrongValue(Condition condition)
    {
        if (Array.Find(condition.Wanted, wanted => !CanMatch(condition, wanted)) is not { } wrong)
        {
            return null;
        }

        var cause = $"{condition.Key} never matches '{wrong}' under {condition.Comparison}";
        if (IsIncompleteArn(condition, wrong))
        {
            return $"{cause}, which needs all six parts of an ARN";
        }

        var hint = wrong.Contains('*', StringComparison.Ordinal) ? ". Wildcards need StringLike or ArnLike" : "";
        return $"{cause}. Its value is {ConditionValues.Of(condition.Key)?.Words}{hint}";
    }

    private static bool IsIncompleteArn(Condition condition, string wanted) =>
        condition.Comparison.StartsWith("Arn", StringComparison.Ordinal) && Wildcards.ArnParts(wanted).Length < 6;

    // Whether a request could ever match `wanted`, one of the condition's values. Returns true if that is unknown.
    private static bool CanMatch(Condition condition, string wanted)
    {
        if (IsIncompleteArn(condition, wanted))
        {
            return false;
        }

        if (ConditionValues.Of(condition.Key) is not { } values || ConditionOperator.Find(condition.Comparison) is not { } comparison)
        {
            return true; // Nothing is known about the key's values, or the operator is Null.
        }

        if (values.IsEnumeration)
        {
            return Wildcards.HasVariables(wanted) || Array.Exists(values.Forms, value => comparison.Matches(value, wanted, NoVariables));
        }

        var positiveComparison = condition.Comparison.Replace("Not", "", StringComparison.Ordinal);
        return positiveComparison switch
        {
            "StringLike" or "ArnLike" or "ArnEquals" => CanMatchForm(wanted, hasWildcards: true),
            "StringEquals" or "BinaryEquals" => CanMatchForm(wanted, hasWildcards: false),
            "StringEqualsIgnoreCase" or "Bool" => CanMatchForm(wanted, hasWildcards: false, ignoreCase: true),
            _ => CanMatchForm("1*", hasWildcards: true), // Numeric, Date or IpAddress: can a value begin with a digit?
        };

        bool CanMatchForm(string text, bool hasWildcards, bool ignoreCase = false) =>
            Array.Exists(values.Forms, form => ValueForm.CanMatch(form, text, hasWildcards, ignoreCase));
    }

    // Whether the conditions on one key can never all be true. Returns false if that is unknown.
    private static bool Contradict(string key, Condition[] conditions)
    {
        var canHaveSeveralValues = ConditionKeys.CanBeList(key) || ConditionKeys.IsNamedByClient(key);
        if (canHaveSeveralValues || AllHold([]) || AllHold(ConditionKeys.OmittedFalse))
        {
            return false; // A list may meet all conditions, or an omitted key does.
        }

        // Only these values could meet all conditions: those of an enumeration, or else those of a StringEquals.
        var candidates = ConditionValues.Of(key) is { IsEnumeration: true } values
            ? values.Forms
            : Array.Find(conditions, item => item.Comparison == "StringEquals")?.Wanted;
        return candidates is not null && !Array.Exists(candidates, value => AllHold([value]));

        bool AllHold(string[] given) => Array.TrueForAll(conditions, item => item.HoldsFor(given));
    }
}
