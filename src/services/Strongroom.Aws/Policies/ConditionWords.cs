namespace Strongroom.Aws.Policies;

/// <summary>Says in words what a valid condition requires.</summary>
internal static class ConditionWords
{
    // An operator gets the words of the first row whose ending its name has.
    private static readonly (string Ending, string Words)[] Comparisons =
    [
        ("NotEqualsIgnoreCase", "is, in any case, not"),
        ("EqualsIgnoreCase", "is, in any case,"),
        ("DateLessThanEquals", "is not after"),
        ("DateLessThan", "is before"),
        ("DateGreaterThanEquals", "is not before"),
        ("DateGreaterThan", "is after"),
        ("LessThanEquals", "is at most"),
        ("LessThan", "is less than"),
        ("GreaterThanEquals", "is at least"),
        ("GreaterThan", "is more than"),
        ("NotIpAddress", "is not in"),
        ("IpAddress", "is in"),
        ("NotLike", "does not match"),
        ("Like", "matches"),
        ("NotEquals", "is not"),
        ("", "is"),
    ];

    public static string Describe(string operatorName, string key, string[] wanted)
    {
        const string IfExists = "IfExists";
        var nameParts = operatorName.Split(':'); // [Quantifier:]Comparison[IfExists]
        var subject = nameParts[0] switch
        {
            "ForAnyValue" => $"a value of {key}",
            "ForAllValues" => $"each value of {key}",
            _ => key,
        };
        var comparison = nameParts[^1].Replace(IfExists, "", StringComparison.Ordinal);
        if (comparison == "Null")
        {
            var states = wanted.Select(wantsNull => bool.Parse(wantsNull) ? "missing" : "present");
            return $"{key} is {string.Join(" or ", states)}";
        }

        var orMissing = operatorName.EndsWith(IfExists, StringComparison.Ordinal) ? "is missing or " : "";
        var words = Array.Find(Comparisons, row => comparison.EndsWith(row.Ending, StringComparison.Ordinal)).Words;
        var quotedValues = wanted.Select(value => $"\"{value}\"");
        return $"{subject} {orMissing}{words} {string.Join(" or ", quotedValues)}";
    }
}
