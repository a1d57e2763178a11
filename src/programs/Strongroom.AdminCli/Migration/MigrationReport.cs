using System.CommandLine;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment.Reporting;

namespace Strongroom.AdminCli.Migration;

/// <summary>The list of objects that a migration prints.</summary>
internal sealed class MigrationReport(ParseResult parsed)
{
    private readonly List<(string Kind, string Name, MoveResult Result)> _lines = [];

    public static Option<bool> DryRun { get; } = new("--dry-run") { Description = "only list what would be moved" };

    public bool IsDryRun { get; } = parsed.GetValue(DryRun);

    public bool IsEmpty => _lines.Count == 0;

    public int ExitStatus => MigrationStatus.Of([.. _lines.Select(line => line.Result)]);

    public void Add(string kind, string name, MoveResult result) => _lines.Add((kind, name, result));

    public void Print(bool isComplete)
    {
        Results.Print(
            parsed,
            ["object", "name", "result", "detail"],
            [.. _lines.Select(line => new Cell[] { Foreign(line.Kind), Foreign(line.Name), CellOf(line.Result), Foreign(line.Result.Detail) })]
        );
        var counts = _lines.CountBy(line => line.Result.Outcome).OrderBy(count => count.Key).Select(count => $"{WordOf(count.Key)}: {count.Value}");
        Screen.Note($"{string.Join(", ", counts.Prepend($"objects: {_lines.Count}"))}{(IsDryRun ? ". Nothing was changed." : "")}");
        var open = _lines.Count(line => !line.Result.IsDone);
        if (!isComplete)
        {
            Screen.Warning("Do not delete the old keys: the migration has stopped early.");
        }
        else if (open > 0)
        {
            Screen.Warning($"Do not delete the old keys yet. Objects without a complete, verified copy: {open}. Their details say why.");
        }
        else if (!IsDryRun && !IsEmpty)
        {
            Screen.Note("Each listed object has a verified copy. You can delete its original when your programs use the copy.");
        }
    }

    // Names come from the other system. Control characters in them must not reach the terminal.
    private static Cell Foreign(string text) => new(string.Concat(text.Select(letter => char.IsControl(letter) ? '?' : letter)), Data: text);

    private Cell CellOf(MoveResult result) =>
        new(
            WordOf(result.Outcome),
            result.IsDone ? Tone.Good
                : result.Outcome == MoveOutcome.Failed ? Tone.Bad
                : Tone.Waiting
        );

    private string WordOf(MoveOutcome outcome) =>
        outcome switch
        {
            MoveOutcome.Moved => IsDryRun ? "movable" : "moved",
            MoveOutcome.Present => "present",
            MoveOutcome.Replaced => "replaced",
            MoveOutcome.Stays => "stays",
            _ => "failed",
        };
}
