namespace Strongroom.Migration;

/// <summary>How the objects from files are labelled.</summary>
/// <param name="Only">The label of the only private key. Null: its alias, or the name of its file.</param>
/// <param name="Prefix">Comes before every label.</param>
public sealed record FileLabels(string? Only, string Prefix);
