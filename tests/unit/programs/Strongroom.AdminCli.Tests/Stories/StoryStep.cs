using System.Text.RegularExpressions;

namespace Strongroom.AdminCli.Tests.Stories;

/// <summary>A command of a story, with its input and its expected results.</summary>
/// <param name="Place">The file and the line.</param>
internal sealed record StoryStep(string Place, string Command)
{
    private const string Piped = "<",
        Typed = "?",
        Error = "2> ",
        Absent = "! ",
        Exit = "[exit ";

    /// <summary>The lines below the command.</summary>
    public List<string> Lines { get; } = [];

    public string PipedInput => InputOf(Piped);

    /// <summary>Null if the command has no terminal.</summary>
    public string? TypedInput => Find(Typed).Any() ? InputOf(Typed) : null;

    /// <summary>Returns the first expectation that is not met, or null. Each <c>{NAME}</c> that matches sets that environment variable.</summary>
    public string? FindFault(CommandOutput output)
    {
        string[] marks = [Piped, Typed, Error, Absent, Exit];
        var exit = Find(Exit).Select(code => code.TrimEnd(']')).SingleOrDefault("0");
        if (output.ExitCode is { } actual && $"{actual}" != exit)
        {
            return $"the exit code is {actual}, not {exit}";
        }

        var missing = FindMissing(Lines.Where(line => !marks.Any(mark => line.StartsWith(mark, StringComparison.Ordinal))), output.Results)
            ?? FindMissing(Find(Error), output.Errors);
        if (missing is not null)
        {
            return $"missing: {Story.Expand(missing)}";
        }

        return Find(Absent).Where(line => Regex.IsMatch($"{output}", PatternOf(line))).Select(line => $"not expected: {Story.Expand(line)}").FirstOrDefault();
    }

    private static string? FindMissing(IEnumerable<string> expected, string text)
    {
        foreach (var line in expected)
        {
            var match = Regex.Match(text, PatternOf(line));
            if (!match.Success)
            {
                return line;
            }

            foreach (var captured in match.Groups.Values.Skip(1))
            {
                Environment.SetEnvironmentVariable(captured.Name, captured.Value);
            }

            text = text[(match.Index + match.Length)..];
        }

        return null;
    }

    // The edges must not be inside a word. Otherwise "1 key" would match "11 keys".
    private static string PatternOf(string line)
    {
        const string Edge = @"(?:(?<!\w)|(?!\w))";
        var parts = Regex.Split(Story.Expand(line.Trim()), @"(\s+|…|\{[A-Z][A-Z0-9_]*\})").Select(Translate);
        return $"{Edge}{string.Concat(parts)}{Edge}";

        static string Translate(string part, int index) =>
            part switch
            {
                _ when index % 2 == 0 => Regex.Escape(part),
                "…" => ".*?",
                ['{', .. var name, '}'] => $"""(?<{name}>[^\s",]+)""",
                _ => @"\s+",
            };
    }

    private string InputOf(string mark) => string.Concat(Find(mark).Select(line => $"{Story.Expand(line.TrimStart())}\n"));

    private IEnumerable<string> Find(string mark) => Lines.Where(line => line.StartsWith(mark, StringComparison.Ordinal)).Select(line => line[mark.Length..]);
}
