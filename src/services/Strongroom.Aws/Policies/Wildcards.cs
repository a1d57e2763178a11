using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace Strongroom.Aws.Policies;

/// <summary>Matches policy patterns: * is any text, ? one character, and ${key} a condition key's value.</summary>
internal static partial class Wildcards
{
    /// <summary>Whether the whole of <paramref name="text"/> matches the pattern.</summary>
    /// <param name="context">Values of the variables. Null where variables are not allowed.</param>
    public static bool Match(string pattern, string text, IReadOnlyDictionary<string, string[]>? context, bool ignoreCase = false)
    {
        if (pattern == "*")
        {
            return true;
        }

        if (context is null || !pattern.Contains("${", StringComparison.Ordinal))
        {
            return Match(pattern, [], text, ignoreCase);
        }

        // Wildcards in a variable's value are literal text: a user named * must not match everything.
        List<char> letters = [];
        List<bool> isLiteral = [];
        var at = 0;
        foreach (var variable in Variable().Matches(pattern).ToArray())
        {
            Add(pattern.AsSpan(at, variable.Index - at), literal: false);
            at = variable.Index + variable.Length;
            if (ValueOf(variable.Groups[1].Value, context) is not { } value)
            {
                return false;
            }

            Add(value, literal: true);
        }

        Add(pattern.AsSpan(at), literal: false);
        return Match(CollectionsMarshal.AsSpan(letters), CollectionsMarshal.AsSpan(isLiteral), text, ignoreCase);

        void Add(ReadOnlySpan<char> part, bool literal)
        {
            foreach (var letter in part)
            {
                letters.Add(letter);
                isLiteral.Add(literal);
            }
        }
    }

    /// <summary>Replaces variables by their values. Returns null if one has no value.</summary>
    public static string? Expand(string text, IReadOnlyDictionary<string, string[]> context)
    {
        var allHaveValues = true;
        var expanded = Variable()
            .Replace(text, variable =>
            {
                var value = ValueOf(variable.Groups[1].Value, context);
                allHaveValues &= value is not null;
                return value ?? "";
            });
        return allHaveValues ? expanded : null;
    }

    /// <summary>Whether a pattern contains a variable, or one of ${*}, ${?} and ${$}.</summary>
    public static bool HasVariables(string pattern) => Variable().IsMatch(pattern);

    public static IEnumerable<string> VariablesOf(string pattern) =>
        Variable().Matches(pattern).Select(variable => ParseVariable(variable.Groups[1].Value).Name).Where(name => name is not ("*" or "?" or "$"));

    /// <summary>Whether a variable has several values, because a client has sent names that differ only in upper and lower case.</summary>
    public static bool IsAmbiguous(string pattern, IReadOnlyDictionary<string, string[]> context) =>
        pattern.Contains("${", StringComparison.Ordinal)
        && VariablesOf(pattern).Any(name => ConditionKeys.IsNamedByClient(name) && context.GetValueOrDefault(name) is { Length: > 1 });

    /// <summary>Splits an ARN into its first five parts and the rest. Colons inside variables do not count.</summary>
    public static string[] ArnParts(string pattern) => ArnColon().Split(pattern, 6);

    // Returns a variable's value, or else its default. Null if it has neither, or has several values.
    // ${*}, ${?} and ${$} stand for the literal character.
    private static string? ValueOf(string variable, IReadOnlyDictionary<string, string[]> context)
    {
        var (name, defaultValue) = ParseVariable(variable);
        if (name is "*" or "?" or "$")
        {
            return name;
        }

        return context.GetValueOrDefault(name) switch
        {
            [var only] => only,
            null or [] => defaultValue,
            _ => null,
        };
    }

    // A variable can have a default value: ${aws:PrincipalTag/team, 'everybody'}.
    private static (string Name, string? Default) ParseVariable(string variable)
    {
        var comma = variable.IndexOf(',', StringComparison.Ordinal);
        var afterComma = comma >= 0 ? variable[(comma + 1)..].Trim() : "";
        return afterComma is ['\'', .. var unquoted, '\''] ? (variable[..comma].Trim(), unquoted) : (variable, null);
    }

    // After a mismatch, only the last * takes one more character. So the time is O(pattern length × text length).
    // If isLiteral is empty, every * and ? is a wildcard.
    private static bool Match(ReadOnlySpan<char> pattern, ReadOnlySpan<bool> isLiteral, string text, bool ignoreCase)
    {
        var inPattern = 0;
        var inText = 0;
        var lastStar = -1; // The position of the last * in the pattern, or -1 before the first.
        var afterStar = 0; // The position in the text where the match of that * ends.
        while (inText < text.Length)
        {
            if (inPattern < pattern.Length && IsWildcardAt(pattern, isLiteral, inPattern, '*'))
            {
                lastStar = inPattern++;
                afterStar = inText;
            }
            else if (
                inPattern < pattern.Length
                && (IsWildcardAt(pattern, isLiteral, inPattern, '?') || IsSameLetter(pattern[inPattern], text[inText], ignoreCase))
            )
            {
                inPattern++;
                inText++;
            }
            else if (lastStar >= 0)
            {
                inPattern = lastStar + 1;
                inText = ++afterStar;
            }
            else
            {
                return false;
            }
        }

        while (inPattern < pattern.Length && IsWildcardAt(pattern, isLiteral, inPattern, '*'))
        {
            inPattern++;
        }

        return inPattern == pattern.Length;
    }

    private static bool IsWildcardAt(ReadOnlySpan<char> pattern, ReadOnlySpan<bool> isLiteral, int at, char wildcard) =>
        pattern[at] == wildcard && (isLiteral.IsEmpty || !isLiteral[at]);

    private static bool IsSameLetter(char one, char other, bool ignoreCase) =>
        one == other || (ignoreCase && char.ToLowerInvariant(one) == char.ToLowerInvariant(other));

    [GeneratedRegex(@"\$\{([^}]*)\}")]
    private static partial Regex Variable();

    [GeneratedRegex(@":(?![^{}]*\})")]
    private static partial Regex ArnColon();
}
