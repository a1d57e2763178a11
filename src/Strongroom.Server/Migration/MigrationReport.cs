using System.CommandLine;
using Strongroom.Server.Terminal;

namespace Strongroom.Server.Migration;

/// <summary>The list of objects that a migration prints.</summary>
internal sealed class MigrationReport(ParseResult parsed)
{
    private readonly List<(string Kind, string Name, MoveResult Result)> _lines = [];

    public static Option<bool> DryRun { get; } = new("--dry-run") { Description = "only list what would be moved" };

    public bool IsDryRun { get; } = parsed.GetValue(DryRun);

    public bool IsEmpty => _lines.Count == 0;

    public int ExitStatus => _lines.Exists(line => line.Result.Outcome == MoveOutcome.Failed) ? 1 : 0;

    public void Add(string kind, string name, MoveResult result) => _lines.Add((kind, name, result));

    public void Print()
    {
        Results.Print(
            parsed,
            ["object", "name", "result", "detail"],
            [.. _lines.Select(line => new Cell[] { Foreign(line.Kind), Foreign(line.Name), CellOf(line.Result.Outcome), Foreign(line.Result.Detail) })]
        );
        var counts = _lines.CountBy(line => line.Result.Outcome).OrderBy(count => count.Key).Select(count => $"{CellOf(count.Key).Text}: {count.Value}");
        Screen.Note($"{string.Join(", ", counts.Prepend($"objects: {_lines.Count}"))}{(IsDryRun ? ". Nothing was changed." : "")}");
    }

    // Names come from the other system. Control characters in them must not reach the terminal.
    private static Cell Foreign(string text) => new(string.Concat(text.Select(letter => char.IsControl(letter) ? '?' : letter)), Data: text);

    private Cell CellOf(MoveOutcome outcome) =>
        outcome switch
        {
            MoveOutcome.Moved => new(IsDryRun ? "movable" : "moved", Tone.Good),
            MoveOutcome.Present => new("present", Tone.Good),
            MoveOutcome.Replaced => new("replaced", Tone.Waiting),
            MoveOutcome.Stays => new("stays", Tone.Waiting),
            _ => new("failed", Tone.Bad),
        };
}
