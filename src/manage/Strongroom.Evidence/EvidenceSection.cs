namespace Strongroom.Evidence;

/// <summary>The statements that answer one question of an auditor.</summary>
/// <param name="Name">The name in evidence.json. Programs depend on it.</param>
/// <param name="Statements">In the order in which they are shown.</param>
public sealed record EvidenceSection(string Name, string Title, IReadOnlyList<EvidenceStatement> Statements);
