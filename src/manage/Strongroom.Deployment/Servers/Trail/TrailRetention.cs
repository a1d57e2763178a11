using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail;

/// <summary>The limits of the trail that are in effect. The servers can edit kms.json, so under a quorum it can only raise the limits in the cluster's records.</summary>
internal sealed class TrailRetention(Layout layout)
{
    private readonly TrailFolders _folders = new(layout);
    private readonly SharedSettings _settings = new(layout);

    /// <returns>Null while the approved limits can't be read. Nothing may be deleted then.</returns>
    public (TimeSpan Age, long Bytes)? Find()
    {
        var own = (Age: _folders.Retention, Bytes: _folders.MaxBytes);
        if (_settings.FindMainCluster() is not { } cluster)
        {
            return own;
        }

        if (cluster.Read()?.Records is not { } records)
        {
            return ApiFile.ReadFrom(layout).Find(cluster.Cluster) is { HasQuorum: true } ? null : own;
        }

        if (!ClusterRecords.HasQuorum(records))
        {
            return own;
        }

        var days = KmsSetting.FindNumber(records, KmsSetting.TrailDays) ?? TrailKeeping.DefaultDays;
        long gigabytes = KmsSetting.FindNumber(records, KmsSetting.TrailGigabytes) ?? TrailFolders.DefaultGigabytes;
        return (TimeSpan.FromDays(Math.Max(own.Age.Days, days)), Math.Max(own.Bytes, gigabytes << 30));
    }
}
