namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>The last attempt to use a region's repository has failed.</summary>
/// <param name="Waiting">The ids of the backups that are still in DIR after this attempt.</param>
public sealed record RepositoryFault(string Region, string Cause, string[] Waiting);
