using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Migration;

/// <summary>The result for each object. The caller creates the report, so it also has the results of a migration that stops early.</summary>
public sealed class MigrationReport(bool isDryRun, IProgress<ProgressReport>? progress = null)
{
    private readonly List<(string Kind, string Name, MoveResult Result)> _lines = [];

    public IReadOnlyList<(string Kind, string Name, MoveResult Result)> Lines => _lines;

    public bool IsDryRun => isDryRun;

    public bool IsEmpty => _lines.Count == 0;

    public int ExitStatus => MigrationStatus.Of([.. _lines.Select(line => line.Result)]);

    public void Add(string kind, string name, MoveResult result) => _lines.Add((kind, name, result));

    internal void Note(string text) => progress?.Note(text);

    /// <summary>Yields the items, and reports progress as the caller iterates over them.</summary>
    /// <param name="doing">The step's name. Null for "Copying", or "Checking" in a dry run.</param>
    internal IEnumerable<T> Track<T>(IEnumerable<T> items, string? doing = null)
    {
        var all = items.ToList();
        var step = new ProgressReport(ProgressKind.Counted, doing ?? (isDryRun ? "Checking" : "Copying"), Total: all.Count);
        try
        {
            foreach (var (count, item) in all.Index())
            {
                progress?.Report(step with { Count = count });
                yield return item;
            }
        }
        finally
        {
            progress?.Report(step with { Count = all.Count });
        }
    }
}
