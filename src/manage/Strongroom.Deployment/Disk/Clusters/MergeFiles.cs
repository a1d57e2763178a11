using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>The files in which this machine remembers how its settings relate to one store. Backups don't contain them.</summary>
/// <param name="folder">Has common-settings, with the <see cref="CommonValue"/>s.</param>
/// <param name="restoreFolder">Has restored-settings, from a restore until the machine's settings agree with the store.</param>
internal sealed class MergeFiles(Layout layout, string folder, string restoreFolder)
{
    private const string Trial = "trial";

    public string CommonFile => Path.Combine(folder, "common-settings");

    public bool IsRestored => File.Exists(RestoreFile);

    /// <summary>Ask this only if <see cref="IsRestored"/> is true.</summary>
    public bool IsTrial => File.ReadAllText(RestoreFile) == Trial;

    private string RestoreFile => Path.Combine(restoreFolder, "restored-settings");

    public static MergeFiles OfCluster(Layout layout, string cluster)
    {
        var folder = Path.Combine(layout.Clusters, cluster);
        return new(layout, folder, folder);
    }

    /// <summary>Returns the merge files for the KMS's settings.</summary>
    /// <remarks>The last merged values are stored in the records' folder, so a restore moves both aside.</remarks>
    public static MergeFiles OfKms(Layout layout, DeploymentRecords records) => new(layout, records.Folder, layout.Root);

    /// <summary>Whether the settings of a restored cluster, or of a restored KMS, are not in use yet.</summary>
    public static bool IsAnyRestored(Layout layout, string cluster)
    {
        var ofKms = new MergeFiles(layout, layout.Root, layout.Root);
        return OfCluster(layout, cluster).IsRestored || ofKms.IsRestored;
    }

    /// <summary>Marks a restore as begun. This machine's settings then take precedence over the restored ones.</summary>
    /// <param name="isTrial">If true, drops restored repository and audit settings that this machine lacks.</param>
    public void BeginRestore(bool isTrial)
    {
        Directory.CreateDirectory(restoreFolder, PrivateFile.OwnerOnlyDirectory);
        PrivateFile.Write(RestoreFile, isTrial ? Trial : "");
    }

    public void EndRestore() => File.Delete(RestoreFile);

    public IDisposable Lock() => FileLock.Take(CommonFile + ".lock");

    /// <summary>Returns the write times of the settings' files and of the last merged values, as one text.</summary>
    public string ReadDates(IEnumerable<SharedSetting> settings)
    {
        var files = settings.Select(setting => setting.FileName).Append(CommonFile).Distinct();
        return string.Join(' ', files.Select(file => File.GetLastWriteTimeUtc(file).Ticks));
    }

    public CommonValue? FindLastMerged(SharedSetting setting) => ReadCommon().GetValueOrDefault(KeyOf(setting));

    public void SaveLastMerged(SharedSetting setting, SharedValue? value, DateTime? written)
    {
        var lastMerged = ReadCommon();
        var json = setting.Name == ReceiverChanges.Setting ? value?.Json : null;
        lastMerged[KeyOf(setting)] = new(SharedValue.HashOf(value?.Json), value?.Revision ?? 0, written) { Json = json };
        lastMerged.Remove(RefusalKeyOf(setting));
        WriteCommon(lastMerged);
    }

    /// <summary>Returns the message about the pending approval of this value, or null if there is none.</summary>
    public string? FindPendingRequest(SharedSetting setting, string? json) =>
        ReadCommon().GetValueOrDefault(RefusalKeyOf(setting)) is { } refused && refused.Hash == SharedValue.HashOf(json) ? refused.Request : null;

    public void RememberRequest(SharedSetting setting, string? json, string request)
    {
        if (FindPendingRequest(setting, json) != request)
        {
            var lastMerged = ReadCommon();
            lastMerged[RefusalKeyOf(setting)] = new(SharedValue.HashOf(json), Revision: 0, Written: null) { Request = request };
            WriteCommon(lastMerged);
        }
    }

    private string RefusalKeyOf(SharedSetting setting) => $"unapproved {KeyOf(setting)}";

    private void WriteCommon(Dictionary<string, CommonValue> common) =>
        PrivateFile.WriteJson(CommonFile, common, SharingJson.Default.DictionaryStringCommonValue);

    private string KeyOf(SharedSetting setting) => $"{setting.Name} {Path.GetRelativePath(layout.Root, setting.FileName)}";

    // A damaged file counts as empty. That is safe: without a last merged value, a setting whose file and record
    // differ is reported as a conflict, and is not overwritten.
    private Dictionary<string, CommonValue> ReadCommon() => IfPresent.ReadJsonIfValid(CommonFile, SharingJson.Default.DictionaryStringCommonValue) ?? [];
}
