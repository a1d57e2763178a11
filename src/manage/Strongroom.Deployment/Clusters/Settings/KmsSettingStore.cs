using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Clusters.Settings;

/// <summary>Keeps settings in the deployment's records, as soon as a KMS has imported this machine's records.</summary>
internal sealed class KmsSettingStore(Layout layout) : ISettingStore
{
    private readonly DeploymentRecords _records = new EndpointFiles(layout).Records;

    public MergeFiles Files => MergeFiles.OfKms(layout, _records);

    /// <summary>Returns null until the KMS has imported this machine's records. Their revision is 0 until then.</summary>
    public (RecordSet Records, DateTimeOffset Changed)? Read() => _records.Local.Revision > 0 ? (_records.Read(), SettingFile.LastChangeOf(_records)) : null;

    // There is nothing to refuse: until the KMS imports the records, each machine has its own settings.
    public void RequireAlone() { }

    public RecordSet Change(Func<RecordSet, RecordSet> change) => _records.Change(change);
}
