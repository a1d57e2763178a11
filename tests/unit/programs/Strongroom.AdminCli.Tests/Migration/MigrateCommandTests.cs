using System.CommandLine;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Migration;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment;
using Strongroom.Migration;

namespace Strongroom.AdminCli.Tests.Migration;

[Collection(typeof(AloneInProcess))]
public sealed class MigrateCommandTests
{
    private static readonly MoveResult Moved = new(MoveOutcome.Moved, "copied");

    [Fact]
    public async Task Only_a_real_and_complete_migration_allows_to_delete_the_originals()
    {
        Assert.Equal(
            """
            object name result detail
            key k?0 present same
            key k?1 moved copied
            2> objects: 2, moved: 1, present: 1
            2> Each listed object has a verified copy. You can delete its original when your programs use the copy.
            """,
            (await MigrateAsync("", stops: false, [new(MoveOutcome.Present, "same"), Moved])).Text
        );
        Assert.Equal(
            "object name result detail\nkey k?0 movable copied\n2> objects: 1, movable: 1. Nothing was changed.",
            (await MigrateAsync("--dry-run", stops: false, [Moved])).Text
        );
    }

    [Fact]
    public async Task Objects_without_a_copy_are_counted() =>
        Assert.Equal(
            """
            object name result detail
            key k?0 failed broken
            key k?1 stays locked
            key k?2 replaced new
            key k?3 moved copied
            2> objects: 4, moved: 1, replaced: 1, stays: 1, failed: 1
            2> Do not delete the old keys yet. Objects without a complete, verified copy: 3. Their details say why.
            [exit 1]
            """,
            (await MigrateAsync("", stops: false, [MoveResult.Failed("broken"), MoveResult.Stays("locked"), new(MoveOutcome.Replaced, "new"), Moved])).Text
        );

    [Fact]
    public async Task Migration_that_stops_early_lists_what_it_has_moved()
    {
        Assert.Equal(
            """
            object name result detail
            key k?0 moved copied
            2> objects: 1, moved: 1
            2> Do not delete the old keys: the migration has stopped early.
            2> strongroom: The source is gone.
            [exit 1]
            """,
            (await MigrateAsync("", stops: true, [Moved])).Text
        );
        Assert.Equal("2> strongroom: The source is gone.\n[exit 1]", (await MigrateAsync("", stops: true, [])).Text);
    }

    [Fact]
    public async Task Table_has_no_control_characters_of_the_source()
    {
        var source = MigrateCommand.CreateSubcommand("source", "", "", (_, report, _) =>
        {
            report.Add("ki\end", "name", MoveResult.Failed("de\atail"));
            return Task.CompletedTask;
        });

        var printed = await Printed.RunAsync(new RootCommand { source }, Path.GetTempPath(), "source");

        Assert.Contains("\nki?nd name failed de?tail\n", printed.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Json_has_the_names_unchanged()
    {
        var printed = await MigrateAsync("--json", stops: false, [Moved]);

        Assert.Equal("k\e0", (string?)JsonNode.Parse(printed.Results)![0]!["name"]);
    }

    [Theory]
    [InlineData("", null, "", false, false)]
    [InlineData("--token-label old --label a --label b --replace", "old", "a b", true, false)]
    [InlineData("--reverse", null, "", false, true)]
    public void Options_reach_the_migration_of_a_token(string options, string? token, string labels, bool replaces, bool isOut)
    {
        var migration = MigrateTokenCommand.CreateMigration(RealCommands.Root.Parse($"migrate pkcs11 --module m {options}"));

        Assert.Equal((token, labels, replaces, isOut), (migration.Token, string.Join(' ', migration.Labels), migration.Replaces, migration.IsFromStrongroom));
    }

    private static Task<Printed> MigrateAsync(string options, bool stops, MoveResult[] results)
    {
        var source = MigrateCommand.CreateSubcommand("source", "", "", (_, report, _) =>
        {
            foreach (var (index, result) in results.Index())
            {
                report.Add("key", $"k\e{index}", result);
            }

            return stops ? Task.FromException(new RefusalException("The source is gone.")) : Task.CompletedTask;
        });
        return Printed.RunAsync(new RootCommand { source }, Path.GetTempPath(), $"source {options}");
    }
}
