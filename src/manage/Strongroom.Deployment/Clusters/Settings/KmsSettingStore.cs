using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Sharing;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Clusters.Settings;

/// <summary>Keeps settings in the deployment's records, as soon as a KMS has imported this machine's records.</summary>
internal sealed class KmsSettingStore(Layout layout) : ISettingStore
{
    private readonly DeploymentRecords _records = new EndpointFiles(layout).Records;

    // A restore moves this file aside together with the machine's copy of the records.
    public string CommonFile => Path.Combine(_records.Folder, "common-settings");

    public string RestoreFile => Path.Combine(layout.Root, "restored-settings");

    public (RecordSet Records, DateTimeOffset Changed)? Read() =>
        _records.Local.Revision > 0 ? (_records.Read(), File.GetLastWriteTimeUtc(Path.Combine(_records.Folder, DeploymentRecords.FileName))) : null;

    // Until the import, each machine has its own settings.
    public void RequireAlone() { }

    public RecordSet Change(Func<RecordSet, RecordSet> change) => _records.Change(change);
}
