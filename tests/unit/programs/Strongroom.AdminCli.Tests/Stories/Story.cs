using System.Text.RegularExpressions;

namespace Strongroom.AdminCli.Tests.Stories;

/// <summary>Reads the steps of a story.</summary>
internal static class Story
{
    public static string Folder => Path.Combine(Repository.Folder, "tests/unit/programs/Strongroom.AdminCli.Tests");

    public static List<StoryStep> Read(string name)
    {
        List<StoryStep> steps = [];
        foreach (var (index, line) in File.ReadLines(Path.Combine(Folder, name)).Index())
        {
            if (line.StartsWith("$ ", StringComparison.Ordinal))
            {
                steps.Add(new($"{name}:{index + 1}", line[2..]));
            }
            else if (line.Length > 0 && !line.StartsWith('#'))
            {
                steps[^1].Lines.Add(line);
            }
        }

        return steps;
    }

    /// <summary>Replaces each <c>$NAME</c> by the value of that environment variable.</summary>
    public static string Expand(string text) =>
        Regex.Replace(text, @"\$([A-Z][A-Z0-9_]*)", name =>
            Environment.GetEnvironmentVariable(name.Groups[1].Value) ?? throw new InvalidDataException($"{name} is not set.")
        );

    /// <summary>Splits a command line at its spaces, except between single quotes. Unlike a shell, it also expands variables there.</summary>
    public static string[] Split(string command) =>
        [.. Regex.Matches(Expand(command), @"(?:'[^']*'|[^\s'])+").Select(word => word.Value.Replace("'", "", StringComparison.Ordinal))];
}
