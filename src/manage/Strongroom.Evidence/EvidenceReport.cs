namespace Strongroom.Evidence;

/// <summary>The content of evidence.json and evidence.html.</summary>
/// <param name="Collected">When the command asked for the present state.</param>
/// <param name="Gaps">Reasons why the statements may be incomplete, as sentences.</param>
public sealed record EvidenceReport(
    string Cluster,
    Period Period,
    DateTimeOffset Collected,
    IReadOnlyList<string> Gaps,
    IReadOnlyList<EvidenceSection> Sections
)
{
    /// <summary>Those of the <see cref="Gaps"/> that are periods of a log.</summary>
    public IReadOnlyList<LogGap> Uncovered { get; init; } = [];

    /// <summary>Returns each log entry that a statement names, once, in the order of the logs.</summary>
    public IEnumerable<AuditEntry> Entries() =>
        Sections
            .SelectMany(section => section.Statements)
            .SelectMany(statement => statement.Entries)
            .DistinctBy(entry => (entry.Log.Hsm, entry.Event.Sequence))
            .OrderBy(entry => entry.Log.Hsm, StringComparer.Ordinal)
            .ThenBy(entry => entry.Event.Sequence);
}
