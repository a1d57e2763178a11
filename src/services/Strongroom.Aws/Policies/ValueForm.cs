namespace Strongroom.Aws.Policies;

/// <summary>
/// Compares a policy's text with the form that all real values have. In a form, # is a digit and % a hexadecimal digit. Four signs stand for any number of
/// characters: * for all, ! for all but wildcards and spaces, ^ also without slashes, and ~ also without colons.
/// </summary>
internal static class ValueForm
{
    /// <summary>Whether a value of the form can match the text. A variable can have any value, so only the part before it is compared.</summary>
    public static bool CanMatch(string form, string text, bool hasWildcards, bool ignoreCase = false)
    {
        // The positions in the form that the text so far can lead to.
        var reached = new bool[form.Length + 1];
        reached[0] = true;
        MarkSkippablePositions(form, reached, skipsAll: false);
        var parts = text.Split("${", 2);
        foreach (var letter in parts[0])
        {
            var isStar = hasWildcards && letter == '*';
            if (!isStar)
            {
                var next = new bool[reached.Length];
                for (var at = 0; at < form.Length; at++)
                {
                    var accepts = (hasWildcards && letter == '?') || Accepts(form[at], letter, ignoreCase);
                    var after = MatchesManyLetters(form[at]) ? at : at + 1; // A wildcard stays, to match more letters.
                    next[after] |= reached[at] && accepts;
                }

                reached = next;
            }

            MarkSkippablePositions(form, reached, skipsAll: isStar);
        }

        MarkSkippablePositions(form, reached, skipsAll: parts.Length > 1);
        return reached[^1];
    }

    // Marks the form's positions that are reachable without reading a letter, because *, !, ^ and ~ can match nothing.
    // Set skipsAll if the compared text has a * or a variable at this point. All later positions are then reachable.
    private static void MarkSkippablePositions(string form, bool[] reached, bool skipsAll)
    {
        for (var at = 0; at < form.Length; at++)
        {
            reached[at + 1] |= reached[at] && (skipsAll || MatchesManyLetters(form[at]));
        }
    }

    private static bool MatchesManyLetters(char sign) => sign is '*' or '!' or '^' or '~';

    // Whether a character of a form (`sign`) matches a character of a value. Some signs are character classes.
    private static bool Accepts(char sign, char letter, bool ignoreCase) =>
        sign switch
        {
            '*' => true,
            '!' => letter is not ('*' or '?' or ' '),
            '^' => letter is not ('*' or '?' or ' ' or '/'),
            '~' => letter is not ('*' or '?' or ' ' or '/' or ':'),
            '#' => char.IsAsciiDigit(letter),
            '%' => char.IsAsciiHexDigitLower(letter),
            _ => sign == letter || (ignoreCase && char.ToUpperInvariant(sign) == char.ToUpperInvariant(letter)),
        };
}
