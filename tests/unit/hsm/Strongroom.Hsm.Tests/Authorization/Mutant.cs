using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>
/// One check of the authorisation code that a test can disable. It consists of a piece of a source line and the code that is inserted
/// around it. One module contains all mutants, and an environment variable selects the active one.
/// </summary>
/// <param name="File">The source file, relative to the module's folder.</param>
/// <param name="Line">The line's index, from 0.</param>
/// <param name="Start">Where the piece begins in the line.</param>
/// <param name="End">Where it ends.</param>
/// <param name="Before">The code inserted before the piece. # is replaced by the mutant's number.</param>
/// <param name="After">The code inserted after the piece.</param>
/// <param name="Text">The whole line.</param>
internal sealed partial record Mutant(string File, int Line, int Start, int End, string Before, string After, string Text)
{
    /// <summary>The environment variable that tells the module which check is disabled.</summary>
    public const string Variable = "STRONGROOM_MUTANT";

    /// <summary>The source of the class that the inserted code calls.</summary>
    public const string Switch = $$"""
        namespace Strongroom.Hsm;

        internal static class Mutants
        {
            private static readonly int Chosen = int.Parse(System.Environment.GetEnvironmentVariable("{{Variable}}") ?? "-1", System.Globalization.CultureInfo.InvariantCulture);

            public static bool Is(int number) => number == Chosen;

            public static Authorization.Standing Shared(int number, Authorization.Standing standing) => Is(number) && standing < Authorization.Standing.Shared ? Authorization.Standing.Shared : standing;
        }
        """;

    private static readonly string[] Checks =
    [
        "Authorization/KeyHistory.cs",
        "Authorization/KeyRing.cs",
        "Authorization/QuorumGate.cs",
        "Authorization/Standings.cs",
        "Authorization/TrustedWrapping.cs",
        "Authorization/OracleGuard.cs",
        "Quorum/TakenApproval.cs",
        "Quorum/QuorumToken.cs",
        "Quorum/QuorumTokens.cs",
    ];
    private static readonly string[] Tables = ["Authorization/Permissions.Table.cs", "Authorization/UseRules.Table.cs"];

    /// <summary>The part of the line that is disabled.</summary>
    public string Piece => Text[Start..End];

    /// <summary>
    /// Returns all mutants. A condition that refuses never refuses; a condition that permits always permits; one operand of a condition is
    /// ignored; every key is shared with everyone; a cell of a table is negated; the required relation to the key is lowered; an approval
    /// is requested for another service, or not at all.
    /// </summary>
    public static IReadOnlyList<Mutant> Of(string module) =>
        [.. Checks.SelectMany(file => Of(module, file, OfCheck)), .. Tables.SelectMany(file => Of(module, file, OfRow))];

    /// <summary>Returns the changed source files. Each contains all of its mutants.</summary>
    public static IEnumerable<(string File, string Text)> Weave(string module, IReadOnlyList<Mutant> mutants) =>
        mutants
            .Index()
            .GroupBy(one => one.Item.File)
            .Select(file =>
            {
                string[] lines = System.IO.File.ReadAllLines(Path.Combine(module, file.Key));
                foreach (IGrouping<int, (int Number, Mutant Mutant)> line in file.GroupBy(one => one.Item.Line))
                {
                    lines[line.Key] = Weave(lines[line.Key], line);
                }

                return (file.Key, string.Join('\n', lines));
            });

    public override string ToString() => $"{File}:{Line + 1} {Before}{Piece}{After}   in   {Text.Trim()}";

    // Pieces can be nested: the outer piece's opening code comes first, and its closing code last.
    private static string Weave(string line, IEnumerable<(int Number, Mutant Mutant)> pieces)
    {
        var woven = new StringBuilder();
        (int Number, Mutant Mutant)[] outward = [.. pieces.OrderBy(one => one.Mutant.End - one.Mutant.Start).ThenBy(one => one.Number)];
        for (int i = 0; i <= line.Length; i++)
        {
            foreach ((int number, Mutant mutant) in outward.Where(one => one.Mutant.End == i))
            {
                woven.Append(mutant.After.Replace("#", number.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal));
            }

            foreach ((int number, Mutant mutant) in outward.Reverse().Where(one => one.Mutant.Start == i))
            {
                woven.Append(mutant.Before.Replace("#", number.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal));
            }

            woven.Append(i < line.Length ? line[i] : "");
        }

        return woven.ToString();
    }

    private static IEnumerable<Mutant> Of(string module, string file, Func<string, IEnumerable<(int Start, int End, string Before, string After)>> of) =>
        System
            .IO.File.ReadAllLines(Path.Combine(module, file))
            .Index()
            .Where(line => !line.Item.TrimStart().StartsWith("//", StringComparison.Ordinal))
            .SelectMany(line => of(line.Item).Select(piece => new Mutant(file, line.Index, piece.Start, piece.End, piece.Before, piece.After, line.Item)));

    private static IEnumerable<(int Start, int End, string Before, string After)> OfCheck(string line) =>
        [
            .. Refusing().Matches(line).Select(match => match.Groups[1]).Select(group => Refuses(group.Index, group.Index + group.Length)),
            .. Ending().Matches(line).Select(match => (match.Index, match.Index, "", " when !Mutants.Is(#)")),
            .. Refusals()
                .Matches(line)
                .Select(match => (Start: Back(line, match.Index, Whole()), End: match.Index))
                .Where(piece => !LooksUp().IsMatch(line[piece.Start..piece.End]))
                .Select(piece => Refuses(piece.Start, piece.End)),
            .. Permissions(line)
                .Select(end => (Start: Back(line, end, Whole()), End: end))
                .Where(piece => !Declares().IsMatch(line[piece.Start..piece.End]))
                .Select(piece => Permits(piece.Start, piece.End)),
            .. Parts(line),
            .. Comparison().Matches(line).Select(match => match.Groups[1]).Select(group => Permits(group.Index, group.Index + group.Length)),
            .. Known().Matches(line).Select(match => (match.Index, match.Index + match.Length, "Mutants.Shared(#, ", ")")),
            .. Value()
                .Matches(line)
                .Select(match =>
                    (match.Index, match.Index + match.Length, $"(Mutants.Is(#) ? key!.{(match.Groups[1].Value == "Use" ? "Manage" : "Use")}Quorum : ", ")")
                ),
        ];

    private static IEnumerable<(int Start, int End, string Before, string After)> OfRow(string line) =>
        !line.TrimStart().StartsWith("new(", StringComparison.Ordinal)
            ? []
            :
            [
                .. Cell().Matches(line).Select(match => (match.Index, match.Index + match.Length, "(", " != Mutants.Is(#))")),
                .. Least()
                    .Matches(line)
                    .Select(match =>
                        (
                            match.Index,
                            match.Index + match.Length,
                            $"(Mutants.Is(#) ? Standing.{(match.Groups[1].Value == "Owner" ? "Shared" : "Public")} : ",
                            ")"
                        )
                    ),
                .. Service()
                    .Matches(line)
                    .Select(match =>
                        (
                            match.Index,
                            match.Index + match.Length,
                            $"(Mutants.Is(#) ? QuorumService.{match.Groups[1].Value switch { "KeyUsage" => "KeyManagement", "KeyManagement" => "KeyUsage", _ => "None" }} : ",
                            ")"
                        )
                    ),
            ];

    // Returns every operand of every && and ||. An operand of && becomes true, and one of || becomes false, so that it has no effect.
    private static IEnumerable<(int Start, int End, string Before, string After)> Parts(string line)
    {
        var seen = new HashSet<int>();
        foreach (Match match in Operator().Matches(line))
        {
            bool isAnd = match.Value.Contains("&&", StringComparison.Ordinal);
            foreach (
                (int start, int end) in ((int, int)[])
                    [(Back(line, match.Index, Operand()), match.Index), (match.Index + match.Length, Ahead(line, match.Index + match.Length))]
            )
            {
                if (start < end && !Declares().IsMatch(line[start..end]) && seen.Add(start))
                {
                    yield return isAnd ? Permits(start, end) : Refuses(start, end);
                }
            }
        }
    }

    private static (int Start, int End, string Before, string After) Refuses(int start, int end) => (start, end, "((", ") && !Mutants.Is(#))");

    private static (int Start, int End, string Before, string After) Permits(int start, int end) => (start, end, "((", ") || Mutants.Is(#))");

    // Returns the ends of the conditions that permit something: … ? x : Refusals.X, … ? Standing.X.
    private static IEnumerable<int> Permissions(string line) =>
        Standings()
            .Matches(line)
            .Select(match => match.Index)
            .Concat(
                Refused()
                    .Matches(line)
                    .Select(match => line.LastIndexOf(" ? ", match.Index, StringComparison.Ordinal))
                    .Where(end => end > 0 && !Refusals().IsMatch(line[end..]))
            );

    // Back finds the beginning of the expression that ends at a position. Ahead finds the end of the expression that begins there. Both
    // stay inside the parentheses around the position.
    private static int Back(string line, int end, Regex opens)
    {
        for (int at = end, depth = 0; at > 0; at--)
        {
            depth +=
                line[at - 1] is ')' or ']' or '}' ? 1
                : line[at - 1] is '(' or '[' or '{' ? -1
                : 0;
            if (depth < 0 || (depth == 0 && opens.IsMatch(line[..at])))
            {
                return at;
            }
        }

        return end;
    }

    private static int Ahead(string line, int start)
    {
        for (int at = start, depth = 0; at < line.Length; at++)
        {
            depth +=
                line[at] is '(' or '[' or '{' ? 1
                : line[at] is ')' or ']' or '}' ? -1
                : 0;
            if (depth < 0 || (depth == 0 && Closes().IsMatch(line[at..])))
            {
                return at;
            }
        }

        return line.Length;
    }

    // if (…), except conditions that look something up or return another method's refusal.
    [GeneratedRegex(@"^\s+if \((?!.*is not \{.*\} \w|.*is not \(var|!lease\.IsOk|attribute\.Type|.*out HsmObject)(.*)\)$")]
    private static partial Regex Refusing();

    // (pattern, pattern) => Refusals.X
    [GeneratedRegex(@"(?<=^\s+\(.*\)) => Refusals\.\w+,$")]
    private static partial Regex Ending();

    // … ? Refusals.X, … => Refusals.X after when
    [GeneratedRegex(@" \? (Refusals\.|cause\b)|(?<=\bwhen .*) => \w+\.")]
    private static partial Regex Refusals();

    [GeneratedRegex(@" : Refusals\.")]
    private static partial Regex Refused();

    [GeneratedRegex(@" \? Standing\.")]
    private static partial Regex Standings();

    // … ? a.b == c.d : …
    [GeneratedRegex(@" \? (\w+\.\w+ == \w+\.\w+) : ")]
    private static partial Regex Comparison();

    [GeneratedRegex(@"(?<!^\s*) (&&|\|\|) |^\s+&& ")]
    private static partial Regex Operator();

    // Conditions that declare a variable for later code. They can't be disabled, because the module would not compile.
    [GeneratedRegex(@"\bout (?!_)|is not \(var|is not \{.*\} \w|is \{.*\} \w+ *$|var \w+ \}")]
    private static partial Regex Declares();

    [GeneratedRegex(@"\bout |is not \(var|is not \{.*\} \w|^ *$")]
    private static partial Regex LooksUp();

    // Whole: the text before a whole condition. Operand: the text before one of its operands.
    [GeneratedRegex(@"(^\s*|\breturn |\bwhen | = |=> |: |\? )$")]
    private static partial Regex Whole();

    [GeneratedRegex(@"(^\s*|\breturn |\bwhen | = |=> |: |\? |&& |\|\| )$")]
    private static partial Regex Operand();

    [GeneratedRegex(@"^( && | \|\| | \? | : | =>|;|,)")]
    private static partial Regex Closes();

    [GeneratedRegex(@"Standings\.Of\((login|logins\.Current\(caller\)), item\)(?! == Standing\.Owner)")]
    private static partial Regex Known();

    [GeneratedRegex(@"key!\.(Use|Manage)Quorum")]
    private static partial Regex Value();

    [GeneratedRegex(@"\b(true|false)\b")]
    private static partial Regex Cell();

    [GeneratedRegex(@"Standing\.(Owner|Shared)\b")]
    private static partial Regex Least();

    [GeneratedRegex(@"QuorumService\.(?!None)(\w+)")]
    private static partial Regex Service();
}
