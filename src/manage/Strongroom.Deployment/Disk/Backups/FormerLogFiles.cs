using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>A folder DIR/regions/REGION/former-logs-…. It has the settings and the key of a former repository until its logs are copied.</summary>
internal sealed record FormerLogFiles(string Folder)
{
    private const string Prefix = "former-logs-";

    private string RecordFile => Path.Combine(Folder, "region.json");

    private string KeyFile => Path.Combine(Folder, "region.key");

    public static FormerLogFiles[] ListComplete(Layout layout, string region) => [.. ListAll(layout, region).Where(files => File.Exists(files.RecordFile))];

    /// <summary>Saves the former location and key of a region's logs when its repository or key changes.</summary>
    public static void Add(Layout layout, string region, (RegionRecord Record, string Key) former, (RegionRecord Record, string Key) next)
    {
        var isFolderGone = former.Record.Bucket is null && !FolderRepository.Exists(former.Record);
        var isRenamed = isFolderGone && Directory.Exists(Path.Combine(next.Record.Store, "logs"));
        var isSamePlace = isRenamed || (former.Record.Store, former.Record.S3Endpoint) == (next.Record.Store, next.Record.S3Endpoint);
        if (isSamePlace && former.Key.Equals(next.Key, StringComparison.OrdinalIgnoreCase))
        {
            return;
        }

        // An interrupted run may have left a folder with only the key. Reuse it, because nothing else would delete it.
        var files = ListAll(layout, region).FirstOrDefault(leftOver => !File.Exists(leftOver.RecordFile))
            ?? new FormerLogFiles(Path.Combine(layout.Regions, region, Prefix + ResourceName.Generate()));
        Directory.CreateDirectory(files.Folder, PrivateFile.OwnerOnlyDirectory);
        PrivateFile.Write(files.KeyFile, former.Key + "\n");
        PrivateFile.WriteJson(files.RecordFile, isSamePlace ? next.Record : former.Record, RegionJson.Default.RegionRecord);
    }

    /// <exception cref="RefusalException">A file is damaged.</exception>
    public (RegionRecord Record, byte[] Key) Read()
    {
        var record = RegionFiles.ReadFile(RecordFile) ?? throw new FileNotFoundException($"{RecordFile} was deleted.");
        return (record, Convert.FromHexString(RegionKeyFile.Parse(File.ReadAllText(KeyFile), KeyFile)));
    }

    /// <returns>Null if the files are gone or unreadable. Copying the logs deletes them, or reports the fault.</returns>
    public byte[]? TryReadKey() => TryRead()?.Key;

    /// <inheritdoc cref="TryReadKey"/>
    public (RegionRecord Record, byte[] Key)? TryRead()
    {
        try
        {
            return Read();
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or RefusalException)
        {
            return null;
        }
    }

    public void Delete()
    {
        File.Delete(RecordFile);
        Directory.Delete(Folder, recursive: true);
    }

    private static IEnumerable<FormerLogFiles> ListAll(Layout layout, string region) =>
        Directory.GetDirectories(Path.Combine(layout.Regions, region), Prefix + "*").Select(folder => new FormerLogFiles(folder));
}
