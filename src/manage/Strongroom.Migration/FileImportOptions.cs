namespace Strongroom.Migration;

/// <summary>How the objects from files are stored.</summary>
/// <param name="Label">The label of the only private key. Null: its alias, or the name of its file.</param>
/// <param name="Prefix">Comes before every label.</param>
/// <param name="ForbidsExport">Whether the private keys must not be extractable.</param>
public sealed record FileImportOptions(string? Label, string Prefix, bool ForbidsExport);
