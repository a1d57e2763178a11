namespace Strongroom.Migration;

/// <summary>The result for each object. The caller creates the report, so it also has the results of a migration that stops early.</summary>
public sealed class MigrationReport(bool isDryRun)
{
    private readonly List<(string Kind, string Name, MoveResult Result)> _lines = [];

    public IReadOnlyList<(string Kind, string Name, MoveResult Result)> Lines => _lines;

    public bool IsDryRun => isDryRun;

    public bool IsEmpty => _lines.Count == 0;

    public int ExitStatus => MigrationStatus.Of([.. _lines.Select(line => line.Result)]);

    public void Add(string kind, string name, MoveResult result) => _lines.Add((kind, name, result));
}
