using Strongroom.Migration;

namespace Strongroom.AdminCli.Migration;

/// <summary><c>strongroom migrate</c> copies keys from other systems to Strongroom, and back. It is a client, and needs no access to DIR.</summary>
internal static class MigrateCommand
{
    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "only list what would be moved" };

    public static Option<bool> Loosen { get; } =
        new("--loosen") { Description = "also make changes to earlier copies that can give more access; list them with --dry-run first" };

    public static Option<bool> Reverse { get; } = new("--reverse") { Description = "move in the other direction: from Strongroom to the other system" };

    public static Command Create() =>
        ExampleHelp.Group(
            "migrate",
            "Copy keys from another system to Strongroom, or back. Deletes nothing, and can be repeated.",
            "strongroom migrate pkcs11 --module /usr/lib/softhsm/libsofthsm2.so --dry-run",
            MigrateTokenCommand.Create(),
            MigrateFilesCommand.Create(),
            MigrateKmsCommand.Create(),
            MigrateLocalKmsCommand.Create(),
            MigrateTransitCommand.Create(),
            MigrateKmipCommand.Create()
        );

    /// <summary>Creates a subcommand. If its work stops early, the objects that were moved until then are still listed.</summary>
    public static Command CreateSubcommand(
        string name,
        string purpose,
        string example,
        Func<ParseResult, MigrationReport, CancellationToken, Task> move,
        params Symbol[] options
    ) =>
        CommandLineOptions.Command(
            name,
            purpose,
            example,
            async (parsed, cancel) =>
            {
                var report = new MigrationReport(parsed.GetValue(DryRun), Screen.Progress);
                var isComplete = false;
                try
                {
                    await move(parsed, report, cancel);
                    isComplete = true;
                    return report.ExitStatus;
                }
                finally
                {
                    if (isComplete || !report.IsEmpty)
                    {
                        Print(parsed, report, isComplete);
                    }
                }
            },
            [.. options, DryRun, CommandLineOptions.Json]
        );

    private static void Print(ParseResult parsed, MigrationReport report, bool isComplete)
    {
        Results.Print(parsed, ["object", "name", "result", "detail"], report.Lines, line =>
            [line.Kind, line.Name, CellOf(line.Result, report.IsDryRun), line.Result.Detail]
        );
        var counts = report
            .Lines.CountBy(line => line.Result.Outcome)
            .OrderBy(count => count.Key)
            .Select(count => $"{WordOf(count.Key, report.IsDryRun)}: {count.Value}");
        var summary = string.Join(", ", counts.Prepend($"objects: {report.Lines.Count}"));
        Screen.Note(report.IsDryRun ? $"{summary}. Nothing was changed." : summary);
        var unfinishedCount = report.Lines.Count(line => !line.Result.IsDone);
        if (!isComplete)
        {
            Screen.Warning("Do not delete the old keys: the migration has stopped early.");
        }
        else if (report.IsEmpty)
        {
            Screen.Warning(
                "Do not delete the old keys: the migration found no objects. Check that you named the right source, and that its user can see the keys."
            );
        }
        else if (unfinishedCount > 0)
        {
            Screen.Warning($"Do not delete the old keys yet. Objects without a complete, verified copy: {unfinishedCount}. Their details say why.");
        }
        else if (!report.IsDryRun)
        {
            Screen.Note("Each listed object has a verified copy. You can delete its original when your programs use the copy.");
        }
    }

    private static Cell CellOf(MoveResult result, bool isDryRun) => new(WordOf(result.Outcome, isDryRun), ToneOf(result));

    private static string WordOf(MoveOutcome outcome, bool isDryRun) =>
        outcome switch
        {
            MoveOutcome.Moved => isDryRun ? "movable" : "moved",
            MoveOutcome.Present => "present",
            MoveOutcome.Replaced => "replaced",
            MoveOutcome.Stays => "stays",
            _ => "failed",
        };

    private static Tone ToneOf(MoveResult result) =>
        result switch
        {
            { IsDone: true } => Tone.Good,
            { Outcome: MoveOutcome.Failed } => Tone.Bad,
            _ => Tone.Waiting,
        };
}
