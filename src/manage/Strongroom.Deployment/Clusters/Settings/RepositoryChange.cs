using System.Security.Cryptography;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Clusters.Settings;

/// <summary>Sets a region's repository for all machines, and copies the backups from its former repository.</summary>
/// <remarks>The servers move the backups that are in DIR.</remarks>
public sealed class RepositoryChange(Layout layout)
{
    private readonly RegionFiles _files = new(layout);

    /// <summary>Returns the cluster whose admins approve the change. Null if this machine has none.</summary>
    public string? FindApprovingCluster() => new SharedSettings(layout).FindMainCluster()?.Cluster;

    /// <param name="keyFile">The file with the region key: 64 hexadecimal digits, which must be the same in all
    /// deployments that share the repository. Created if it does not exist.</param>
    /// <exception cref="RefusalException">The repository can't be used, the file does not contain a region key, or backups were not copied.</exception>
    public async Task RunAsync(string region, RegionRecord record, string keyFile, CancellationToken cancel)
    {
        RefuseDuringMove();
        RepositoryPlace.Require(layout, record, keyFile);
        var file = new RegionKeyFile(keyFile);
        var isNew = !file.Exists;
        if (isNew && !file.HasFolder)
        {
            throw new RefusalException($"There is no folder {Path.GetDirectoryName(keyFile)} for the new key. Nothing was changed.");
        }

        var key = isNew ? Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(RegionKeyFile.KeyBytes)) : file.Read();
        await RepositoryProbe.RunAsync(record, Convert.FromHexString(key), keyFile, cancel);
        if (isNew)
        {
            file.Write(key);
        }

        RequireAnsweringHsm();
        await ApplyAsync(region, record, key, cancel);
    }

    /// <summary>Commits a repository that has passed its probe, and copies this machine's backups into it.</summary>
    internal async Task ApplyAsync(string region, RegionRecord record, string key, CancellationToken cancel)
    {
        new SharedSettings(layout).Set(new RepositorySetting(layout, region), RepositorySetting.ValueOf(record, key), () =>
            _files.Replace(region, record, key)
        );
        await MoveNotice.WithdrawAsync(record, _files.ListClustersOf(region), cancel);
        await new FormerRepositories(layout, region).CopyToAsync(record, cancel);

        // The servers may have listed the new repository before the backups were copied into it.
        _files.RequestCheck(region);
    }

    // A machine that has not done its part of an open `backup repository move` would later overwrite this change.
    private void RefuseDuringMove()
    {
        var records = new SharedSettings(layout).FindMainCluster()?.Read()?.Records;
        if (records is not null && ClusterRecords.HasOpenJob(records, JobNames.Repository))
        {
            throw new RefusalException(
                "Nothing was changed, because a job of `strongroom backup repository move` is still open. Let it finish, or cancel it:",
                OwnCommand.In(layout, "job cancel", JobNames.Repository)
            );
        }
    }

    // Refuses a change that needs approvals if no HSM answers. Otherwise, a single machine would use the new
    // repository before it is approved. A restore is exempt, because admins must accept the restored cluster anyway.
    private void RequireAnsweringHsm()
    {
        var mainCluster = _files.RegionsWithRepository.Count > 0 ? new SharedSettings(layout).FindMainCluster() : null;
        if (mainCluster is { Files.IsRestored: false } && mainCluster.Read() is null && ApiFile.ReadFrom(layout).NeedsApprovals(mainCluster.Cluster))
        {
            throw new RefusalException(
                $"Admins must approve another backup repository, but {mainCluster.Cluster} does not serve on this machine. Nothing was changed.",
                OwnCommand.In(layout, "status")
            );
        }
    }
}
