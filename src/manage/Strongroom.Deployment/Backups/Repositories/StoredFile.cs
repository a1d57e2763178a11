namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>A file in a backup repository.</summary>
/// <param name="Written">By the repository's clock.</param>
/// <param name="Version">Null for the current content.</param>
internal sealed record StoredFile(string Name, long Bytes, DateTimeOffset Written, string? Version = null);
