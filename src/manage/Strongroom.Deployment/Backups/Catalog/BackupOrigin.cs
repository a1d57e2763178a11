namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>The source of a copied backup.</summary>
/// <param name="Copied">When it was copied, UTC.</param>
public sealed record BackupOrigin(string Region, string Backup, DateTimeOffset Copied);
