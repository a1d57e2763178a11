using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Clusters.Settings;

/// <summary>
/// Keeps each <see cref="SharedSetting"/> equal on all machines, and decides which store has it. Each cluster has the settings of its HSMs. The main
/// cluster also has the stores for backups, the trail's retention, the key rules, the prices and the list of
/// seeded keys. The KMS has its other settings and the console's.
/// </summary>
/// <param name="more">Settings in the KMS's store that this project does not know.</param>
public sealed class SharedSettings(Layout layout, params SharedSetting[] more)
{
    private readonly ConcurrentDictionary<string, ClusterRecords> _clusters = new(StringComparer.Ordinal);

    // A reused store decrypts only the records that have changed since its last use.
    private readonly KmsSettingStore _kmsStore = new(layout);

    /// <summary>For the servers' loop. Null: each update compares all settings.</summary>
    public SettledSettings? Settled { get; init; }

    private SettingMerge KmsMerge => new(layout, Settled is null ? new KmsSettingStore(layout) : _kmsStore, _ => [.. KmsSetting.All(layout), .. more]);

    /// <summary>Makes this machine's settings take precedence over a backup's. Call this before the restore.</summary>
    /// <param name="isTrial">If true, the backup's repository and audit settings are not restored.</param>
    public void PrepareRestore(string cluster, bool isTrial) => GetRecords(cluster).Files.BeginRestore(isTrial);

    /// <summary>Call this before a restored KMS is installed.</summary>
    public void PrepareRestoreOfKms() => _kmsStore.Files.BeginRestore(isTrial: false);

    /// <summary>Commits a value that an admin has chosen with a command, whatever the deployment had before.</summary>
    /// <param name="write">Writes the value into this machine's file. It is not called if the commit fails.</param>
    public void Set(SharedSetting setting, JsonNode? value, Action write)
    {
        var merge = setting is RepositorySetting ? ListClusterMerges(_ => true).FirstOrDefault() : KmsMerge;
        if (merge is null)
        {
            write(); // This machine has no cluster that could store the setting.
            return;
        }

        merge.Set(setting, value, write);
    }

    /// <summary>Copies a KMS setting's shared value to this machine, if the setting has no value here.</summary>
    /// <remarks>The servers would do the same, but only later.</remarks>
    public void Inherit(SharedSetting setting) => IgnoreFailure(() => KmsMerge.Inherit(_ => [setting]));

    /// <summary>Copies the main cluster's repository settings for the regions that have none on this machine.</summary>
    public void InheritRepositories() =>
        IgnoreFailure(() =>
        {
            var mainMerge = ListClusterMerges(_ => true).FirstOrDefault();
            mainMerge?.Inherit(records => RepositorySetting.All(layout, records));
        });

    /// <summary>Commits this machine's edits to the store, and writes other machines' edits into the files.</summary>
    /// <param name="withKms">Whether the KMS serves.</param>
    public (SharedSetting[] Written, string[] Failures) Update(bool withKms) => Update(withKms, onlyCommits: false);

    /// <summary>Commits this machine's edits now, so that a backup has them. A failure must not prevent the backup, and <see cref="Check"/> reports it.</summary>
    public void CommitEdits() => Update(withKms: true, onlyCommits: true);

    /// <summary>Merges the HSM settings of one cluster now, instead of waiting for the servers to do it.</summary>
    internal void UpdateHsms(string cluster)
    {
        var records = GetRecords(cluster);
        var merge = new SettingMerge(layout, records, _ => records.HsmSettings) { IsComplete = false };
        IgnoreFailure(() => merge.Update(written: [], failures: []));
    }

    internal ClusterRecords? FindMainCluster() => ListClusters().FirstOrDefault();

    /// <summary>Whether settings of a restored cluster or KMS are not in this machine's files yet.</summary>
    internal bool IsRestoring(string cluster) =>
        ListClusterMerges(id => id == cluster).Any(merge => merge.IsRestoring) || (FindKmsCluster() == cluster && KmsMerge.IsRestoring);

    private (SharedSetting[] Written, string[] Failures) Update(bool withKms, bool onlyCommits)
    {
        var written = new List<SharedSetting>();
        var failures = new List<string>();
        foreach (var merge in ListClusterMerges(_ => true).Concat(withKms ? [KmsMerge] : []))
        {
            try
            {
                merge.Update(written, failures, onlyCommits, Settled);
            }
            catch (Exception failed) when (SettingMerge.IsFailure(failed))
            {
                failures.Add(failed.Message);
            }
        }

        return ([.. written], [.. failures.Distinct()]);
    }

    /// <summary>Returns the settings that are invalid, not committed, in conflict, or not in effect.</summary>
    /// <param name="isServed">Whether an HSM of this machine serves a cluster. Other clusters are not asked.</param>
    public Finding[] Check(DateTimeOffset now, Func<string, bool> isServed)
    {
        return [.. ListClusterMerges(isServed).Append(KmsMerge).SelectMany(CheckMerge).Distinct()];

        Finding[] CheckMerge(SettingMerge merge)
        {
            try
            {
                return merge.Check(now);
            }
            catch (Exception failed) when (SettingMerge.IsFailure(failed))
            {
                return []; // The status of the endpoint or of the KMS already reports the damaged file.
            }
        }
    }

    private static void IgnoreFailure(Action merge)
    {
        try
        {
            merge();
        }
        catch (Exception failed) when (SettingMerge.IsFailure(failed))
        {
            // Check reports it. It must not prevent a backup or a restart.
        }
    }

    private ClusterRecords GetRecords(string cluster) => _clusters.GetOrAdd(cluster, id => new(layout, id));

    // Sorts the main cluster first: the one that other machines share, or else the KMS's, or else the oldest.
    private IEnumerable<ClusterRecords> ListClusters()
    {
        var clusters = DeploymentFile.Read(layout).Clusters.Select(cluster => GetRecords(cluster.Cluster)).Where(records => records.HasLocalHsm).ToArray();
        if (clusters.Length <= 1)
        {
            return clusters;
        }

        var kmsCluster = FindKmsCluster();
        return clusters.OrderByDescending(records => records.HasOtherMachines).ThenByDescending(records => records.Cluster == kmsCluster);
    }

    // Creates a merge for each cluster whose id passes the filter. The main cluster comes first.
    private IEnumerable<SettingMerge> ListClusterMerges(Func<string, bool> includesCluster) =>
        ListClusters()
            .Select((records, index) => (Records: records, IsMain: index == 0))
            .Where(cluster => includesCluster(cluster.Records.Cluster))
            .Select(cluster => CreateClusterMerge(cluster.Records, cluster.IsMain));

    private SettingMerge CreateClusterMerge(ClusterRecords cluster, bool isMain)
    {
        return new SettingMerge(layout, cluster, ListSettings) { IsComplete = isMain };

        IEnumerable<SharedSetting> ListSettings(RecordSet records) => cluster.HsmSettings.Concat(isMain ? ListMainSettings(records) : []);
    }

    private SharedSetting[] ListMainSettings(RecordSet records)
    {
        SharedSetting[] files = [.. WholeFileSetting.All(layout), new SeededKeysFile(layout)];
        return [.. RepositorySetting.All(layout, records), .. files, .. KmsSetting.ListTrailSettings(layout)];
    }

    private string? FindKmsCluster()
    {
        try
        {
            return new KmsFiles(layout).Read()?.Cluster;
        }
        catch (RefusalException)
        {
            return null; // kms.json is damaged. The KMS's status reports that.
        }
    }
}
