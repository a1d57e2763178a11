using System.CommandLine;
using System.Text.RegularExpressions;
using Strongroom.AdminCli.Tests.Stories;

namespace Strongroom.AdminCli.Tests.CommandOptions;

/// <summary>Compares the commands with their reference: names, arguments, options, required options and defaults.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class CommandReferenceTests
{
    private const string Page = "docs/reference/commands-strongroom.md";

    [Fact]
    public void Each_command_has_the_options_and_arguments_of_its_reference()
    {
        using var folder = new TemporaryDirectory();
        using var process = new StoryProcess(folder.Path, new Dictionary<string, string> { ["STRONGROOM_DIR"] = folder.Path });
        var real = RealCommands.Visible.Keys.SelectMany(ReadHelp).ToArray();
        var documented = ReadReference().ToArray();

        var lost = documented.Except(real).Select(line => $"only in the reference: {line}");
        var differences = string.Join('\n', lost.Concat(real.Except(documented).Select(line => $"only in the program: {line}")));

        Assert.NotEmpty(documented);
        Assert.True(differences.Length == 0, $"If these changes are intended, update {Page} with packaging/command-reference:\n{differences}");
    }

    private static IEnumerable<string> ReadHelp(string command)
    {
        using var help = new StringWriter();
        RealCommands.Root.Parse($"{command} --help").Invoke(new InvocationConfiguration { Output = help });
        var rows = Regex.Matches(help.ToString(), @"^(?:Arguments|Options):\n(?:  (.+)\n)+", RegexOptions.Multiline).SelectMany(one => one.Groups[1].Captures);
        return rows.Select(row => row.Value.Trim().Split("  ", 2))
            .Where(cells => !cells[0].EndsWith("--help", StringComparison.Ordinal))
            .Select(cells => Describe(command, cells[0], cells[^1]))
            .Prepend(command);
    }

    private static IEnumerable<string> ReadReference()
    {
        string? command = null;
        foreach (var line in File.ReadLines(Path.Combine(Repository.Folder, Page)))
        {
            if (Regex.Match(line, "^#+ strongroom (.+)$") is { Success: true } heading)
            {
                command = heading.Groups[1].Value;
                yield return command;
            }
            else if (command is not null && Regex.Match(line, @"^\| `(.+?)` \| (.*) \|$") is { Success: true } row)
            {
                yield return Describe(command, row.Groups[1].Value.Replace(@"\|", "|"), row.Groups[2].Value);
            }
        }
    }

    // The default of --dir depends on the machine.
    private static string Describe(string command, string term, string meaning) =>
        $"{command} {term} {(term.Contains("--dir <", StringComparison.Ordinal) ? "" : Regex.Match(meaning, @"\[default: .*\]$").Value)}";
}
