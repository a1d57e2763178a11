namespace Strongroom.Architecture.Tests;

/// <summary>CustodyTests runs the table of commands as one person. The suite command-reference compares the reference with the program.</summary>
public sealed class PersonTableTests
{
    [Fact]
    public void Each_command_has_a_result_for_one_person()
    {
        var commands = File.ReadAllText(Path.Combine(Repository.Folder, "docs/reference/commands-strongroom.md"))
            .Split("## strongroom ")
            .Skip(1)
            .Where(section => section.Contains("\nUsage: ", StringComparison.Ordinal))
            .Select(section => section.Split('\n')[0])
            .ToArray();
        var tried = File.ReadLines(Path.Combine(Repository.Folder, "tests/system/custody/commands.txt"))
            .Select(row => commands.Where(name => $"{row} ".Contains($"| {name} ", StringComparison.Ordinal)).MaxBy(name => name.Length));

        Assert.NotEmpty(commands);
        Assert.Empty(commands.Except(tried));
    }
}
