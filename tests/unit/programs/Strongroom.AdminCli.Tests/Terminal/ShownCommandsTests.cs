using System.Text.RegularExpressions;
using Strongroom.AdminCli.Tests.CommandOptions;

namespace Strongroom.AdminCli.Tests.Terminal;

/// <summary>Messages and pages show only commands that are in the help, in their present spelling.</summary>
[Collection(typeof(AloneInProcess))]
public sealed partial class ShownCommandsTests
{
    // The internals describe the commands of processes too.
    private static readonly string[] OtherPages = ["/internals/"];

    [Fact]
    public void Messages_show_the_present_commands() =>
        AssertNoFaults(FilesIn("src", "*.cs").Where(file => !Regex.IsMatch(file[Repository.Folder.Length..], "/(obj|bin)/")), InSource());

    [Fact]
    public void Pages_show_the_present_commands()
    {
        var pages = FilesIn("docs", "*.md").Concat(FilesIn("examples", "*.md")).Append(Path.Combine(Repository.Folder, "README.md"));

        AssertNoFaults(pages.Where(page => !OtherPages.Any(name => page[Repository.Folder.Length..].Contains(name, StringComparison.Ordinal))), InPage());
    }

    [Theory]
    [InlineData("hsm add --zone b", true)]
    [InlineData("hsm restart --hsm HSM", true)]
    [InlineData("backup --out FILE", true)]
    [InlineData("host enroll", true)]
    [InlineData("hsm restrat", true)]
    [InlineData("iam policy list --user alice", true)]
    [InlineData("iam policy list --{word} alice", true)]
    [InlineData("hsm restart HSM --dir DIR", false)]
    [InlineData("iam user", false)]
    public void Check_finds_unknown_commands(string line, bool isWrong) => Assert.Equal(isWrong, IsWrong(line, isSurelyCommand: true));

    private static IEnumerable<string> FilesIn(string folder, string pattern) =>
        Directory.EnumerateFiles(Path.Combine(Repository.Folder, folder), pattern, SearchOption.AllDirectories);

    private static void AssertNoFaults(IEnumerable<string> files, Regex commands)
    {
        var shown = files.SelectMany(file => commands.Matches(File.ReadAllText(file)).Select(found => (File: file, Found: found))).ToArray();
        var faults = shown
            .Where(one => IsWrong(one.Found.Groups["line"].Value, isSurelyCommand: one.Found.Groups["sure"].Success))
            .Select(one => $"{Path.GetRelativePath(Repository.Folder, one.File)}: {one.Found.Value}");

        Assert.NotEmpty(shown);
        Assert.True(!faults.Any(), $"Use the spelling of the help:\n{string.Join('\n', faults)}");
    }

    /// <param name="isSurelyCommand">False if the words may be a sentence about the program.</param>
    private static bool IsWrong(string line, bool isSurelyCommand)
    {
        var words = Regex.Matches(line, @"[^\s"",=\[\]]+").Select(word => word.Value.TrimEnd('.', ':')).TakeWhile(word => word != "--").ToArray();
        var paths = words.Select((_, at) => string.Join(' ', words[..(at + 1)])).ToArray();
        var known = paths.TakeWhile(RealCommands.Visible.ContainsKey).ToArray();
        var path = known.LastOrDefault() ?? "";
        if (known is not [] && RealCommands.Visible[path].Subcommands.Count == 0)
        {
            var options = RealCommands.Visible[path].Options.Select(option => option.Name).Append("--help");
            var ownWords = words.TakeWhile(word => word is not ("|" or "&&" or "||" or "#"));
            return ownWords.Select(word => Regex.Match(word, @"^--[\w{-]+").Value).Except(options).Any(unknown => unknown is not "");
        }

        var next = words.ElementAtOrDefault(known.Length) ?? "";
        var longer = $"{path} {next}".Trim();
        if (next.StartsWith('-'))
        {
            return path is not "" && next != "--help";
        }

        // The supervisor and the Helm chart run these.
        return isSurelyCommand && Regex.IsMatch(next, "^[a-z][a-z-]*$") && longer is not ("serve" or "supervise" or "pod" or "console run" or "prepare-etcd");
    }

    // A text that contains the program's name, or the arguments of a call that builds a command. Labels of keys end with v1.
    [GeneratedRegex(
        """(?:(?<sure>`)|(?<![\w./=-]))strongroom (?!.* v1)(?<line>[a-z][^`"<|;)\\\n]*)|(?<sure>OwnCommand\.\w+\((?:[\w.()]+, )?)"(?<line>[a-z][^)\n]*)"""
    )]
    private static partial Regex InSource();

    [GeneratedRegex(@"(?:(?<sure>`|^ *|\$ |\./)|(?<![\w./=-]))strongroom (?![^`\n]* v1)(?<line>[a-z](?:\\\n|[^`|;&#)\n])*)", RegexOptions.Multiline)]
    private static partial Regex InPage();
}
