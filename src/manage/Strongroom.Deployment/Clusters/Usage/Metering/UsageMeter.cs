using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Status;

namespace Strongroom.Deployment.Clusters.Usage.Metering;

/// <summary>Measures once a minute what the clusters of DIR use, and writes it to usage.json.</summary>
public sealed class UsageMeter(Layout layout, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>Runs until it is stopped. Its own failures don't end it.</summary>
    public Task RunAsync(CancellationToken stop) =>
        Background.RepeatAsync(
            Interval,
            time,
            MeasureAsync,
            error => error is RefusalException or IOException or UnauthorizedAccessException,
            log.NotMetered,
            stop
        );

    private async Task MeasureAsync(CancellationToken cancel)
    {
        var clusters = DeploymentFile.Read(layout).Clusters;
        if (clusters.Length == 0)
        {
            return;
        }

        var hsms = (await new StatusReader(layout, time).ReadHsmsAsync(cancel)).Hsms;
        var owners = ApiFile.ReadFrom(layout).Clusters;
        var backups = StoredBackup.All(layout).ToLookup(backup => backup.Cluster);
        var now = new UsageMark(ThisHost.ReadBootId(), ThisHost.ReadUptimeSeconds(), time.GetUtcNow(), []);
        var snapshots = clusters.Select(cluster => new UsageSnapshot(
            cluster.Cluster,
            Account: owners.FirstOrDefault(owner => owner.Cluster == cluster.Cluster)?.Account ?? "",
            Hsms: hsms.Where(hsm => hsm.Cluster == cluster.Cluster).ToDictionary(hsm => hsm.Hsm, hsm => hsm.Operations),
            BackupBytes: backups[cluster.Cluster].Sum(backup => backup.Bytes)
        ));
        UsageFile.Write(layout, UsageFile.Add(UsageFile.Read(layout), now, snapshots));
    }
}
