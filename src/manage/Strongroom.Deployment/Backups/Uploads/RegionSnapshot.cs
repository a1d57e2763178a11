using Strongroom.Deployment.Backups.Catalog;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>Changes that other deployments have made in a region's repository.</summary>
/// <param name="Found">Backups of other deployments that were not known here. They can be used.</param>
/// <param name="Gone">Ids of backups that no longer exist.</param>
/// <param name="Unreadable">Why a backup can't be used; empty if all can be used.</param>
public sealed record RegionSnapshot(BackupEntry[] Found, string[] Gone, string Unreadable)
{
    public static RegionSnapshot Nothing { get; } = new([], [], Unreadable: "");
}
