using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail;

/// <summary>The limits of both logs that are in effect. The servers can edit kms.json, so under a quorum it can only raise the limits in the cluster's records.</summary>
internal sealed class TrailRetention(Layout layout)
{
    private readonly TrailFolders _folders = new(layout);
    private readonly SharedSettings _settings = new(layout);

    /// <returns>Null while the approved limits can't be read. Nothing may be deleted then.</returns>
    public (TimeSpan Age, long Bytes)? FindTrailLimits()
    {
        var localLimits = (Age: _folders.Retention, Bytes: _folders.MaxBytes);
        if (_settings.FindMainCluster() is not { } cluster)
        {
            return localLimits;
        }

        if (cluster.Read()?.Records is not { } records)
        {
            var needsApproval = ApiFile.ReadFrom(layout).Find(cluster.Cluster) is { HasQuorum: true };
            return needsApproval ? null : localLimits;
        }

        return RaiseToApproved(records, localLimits);
    }

    /// <summary>Returns this machine's limits, raised to the approved ones if the cluster has a quorum.</summary>
    internal static (TimeSpan Age, long Bytes) RaiseToApproved(RecordSet records, (TimeSpan Age, long Bytes) own)
    {
        if (!ClusterRecords.HasQuorum(records))
        {
            return own;
        }

        var days = KmsSetting.FindNumber(records, KmsSetting.TrailDays) ?? TrailKeeping.DefaultDays;
        long gigabytes = KmsSetting.FindNumber(records, KmsSetting.TrailGigabytes) ?? TrailFolders.DefaultGigabytes;
        return (TimeSpan.FromDays(Math.Max(own.Age.Days, days)), Math.Max(own.Bytes, gigabytes << 30));
    }

    /// <summary>Returns how long the repository keeps a cluster's logs. All machines share this time, so a local edit can't shorten it.</summary>
    /// <returns>Null while the shared settings can't be read. The audit logs' time is null if they have no limit.</returns>
    public (TimeSpan Trail, TimeSpan? Audit)? FindInRepository(string cluster)
    {
        if (_settings.FindMainCluster()?.Read()?.Records is not { } mainRecords || new ClusterRecords(layout, cluster).Read()?.Records is not { } records)
        {
            return null;
        }

        var sharedAudit = records.Find(SharedValue.Kind, "hsm/audit")?.Json is { } json ? JsonNode.Parse(json) : null;
        var ownHsms = DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == cluster && LocalLogs.HasAuditLog(layout, hsm));
        var localAudits = ownHsms.Select(hsm => LocalLogs.ReadAuditSettings(layout, hsm));
        int?[] auditDays = [.. localAudits.Append(sharedAudit).Select(audit => (int?)audit?["keepDays"])];
        var trailDays = Math.Max(_folders.Retention.Days, KmsSetting.FindNumber(mainRecords, KmsSetting.TrailDays) ?? TrailKeeping.DefaultDays);
        return TimesInRepository(trailDays, auditDays);
    }

    /// <summary>Audit logs are kept for the longest of all given times. A null in auditDays means for ever.</summary>
    internal static (TimeSpan Trail, TimeSpan? Audit) TimesInRepository(int trailDays, int?[] auditDays)
    {
        TimeSpan? audit = auditDays.Any(days => days is null) ? null : TimeSpan.FromDays(Math.Max(trailDays, auditDays.Max() ?? 0));
        return (TimeSpan.FromDays(trailDays), audit);
    }

    /// <summary>Estimates the limits of an HSM's audit log from hsm.json. The estimate serves only forecasts and the
    /// verification of stored copies. The HSM itself decides what it deletes.</summary>
    public LogLimits ReadAuditLimits(HsmRecord hsm)
    {
        try
        {
            return LimitsOf(LocalLogs.ReadAuditSettings(layout, hsm), servesKms: new KmsFiles(layout).Read()?.Cluster == hsm.Cluster);
        }
        catch (Exception invalid)
            when (invalid is IOException or JsonException or InvalidOperationException or FormatException or ArgumentException or RefusalException)
        {
            // The HSM still runs with its earlier settings, and its log must still be sent. Other findings name the file.
            return LimitsOf(audit: null, servesKms: true);
        }
    }

    private static LogLimits LimitsOf(JsonNode? audit, bool servesKms)
    {
        long capacityMiB = (int?)audit?["capacityMiB"] ?? 8192;
        long segmentMiB = (int?)audit?["segmentMiB"] ?? 32;
        var age = (int?)audit?["keepDays"] is { } days ? TimeSpan.FromDays(days) : TimeSpan.MaxValue;

        var refusesWhenFull = audit?["whenFull"]?.ToString().Equals("refuse", StringComparison.OrdinalIgnoreCase);

        // The HSM frees space when its log reaches three quarters of the capacity, including the open segment.
        var keptMiB = Math.Max(0, (capacityMiB * 3 / 4) - segmentMiB);
        return new(age, keptMiB << 20) { LosesRecords = refusesWhenFull is { } refuses ? !refuses : servesKms };
    }
}
