using System.Text.Json;
using Strongroom.Deployment.Backups.Files;
using Strongroom.Deployment.Backups.Records;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.S3;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>
/// DIR/regions/REGION: the region's backups while they are being written, the location of the region's store, and the key that all deployments share that use
/// this store.
/// </summary>
public sealed class RegionFiles(Layout layout)
{
    internal const int KeyBytes = 32;

    /// <summary>The regions that have a store outside DIR.</summary>
    public IReadOnlyList<string> Stored =>
        !Directory.Exists(layout.Regions)
            ? []
            :
            [
                .. Directory
                    .EnumerateDirectories(layout.Regions)
                    .Select(folder => Path.GetFileName(folder))
                    .Where(region => File.Exists(RecordFile(region)))
                    .Order(StringComparer.Ordinal),
            ];

    /// <summary>
    /// The path for a new backup in a region's folder, where the CloudHSM API finds it. The root keys that open the backup are copied now, so that they are
    /// kept even if the HSMs are deleted.
    /// </summary>
    /// <param name="hsms">The cluster's HSMs. One of them writes the backup.</param>
    public static string NewBackup(Layout layout, string region, IEnumerable<HsmRecord> hsms)
    {
        ArgumentNullException.ThrowIfNull(layout);
        new RootKeyCopies(layout).Keep(hsms);
        Directory.CreateDirectory(layout.RegionBackups(region), PrivateFile.OwnerOnlyDirectory);
        return Path.Combine(layout.RegionBackups(region), $"backup-{ResourceName.Draw()}.backup");
    }

    /// <summary>The region in which a deployment's store is set if the operator names none.</summary>
    public string HomeRegion => new EndpointFiles(layout).Read()?.Region ?? EndpointRecord.DefaultRegion;

    /// <summary>
    /// Returns the region whose store gets a region's new backups: the region itself if it has a store, or else the deployment's store. That is the store of
    /// the <see cref="HomeRegion"/>, or else the first one. Returns null if the deployment has no store.
    /// </summary>
    public string? TargetOf(string region) =>
        File.Exists(RecordFile(region))
            ? region
            : Stored switch
            {
                [] => null,
                [var only] => only,
                var several => several.FirstOrDefault(name => name == HomeRegion) ?? several[0],
            };

    /// <summary>Returns the region whose store has a backup, or will get it. Returns null if it stays in DIR.</summary>
    public string? StoreOf(BackupEntry backup) => backup.Store is { } name && File.Exists(RecordFile(name)) ? name : TargetOf(backup.Region);

    /// <summary>Returns the regions whose stores have backups of an HSM. If its root of trust was a file, the card of each backup contains that key.</summary>
    internal string[] FindRegionsWith(string hsm) =>
        [.. ApiFile.ReadFrom(layout).Backups.Where(backup => backup.Hsm == hsm).Select(StoreOf).OfType<string>().Distinct()];

    /// <summary>Returns the store that gets a region's new backups. Returns null if they stay in DIR.</summary>
    public RegionRecord? ReadTarget(string region) => TargetOf(region) is { } name ? Read(name) : null;

    /// <returns>Null if the region has no store of its own.</returns>
    /// <exception cref="RefusalException">The region's record can't be read.</exception>
    public RegionRecord? Read(string region) => ReadFile(RecordFile(region));

    /// <summary>The region that gets a cluster's automatic backups.</summary>
    public string RegionOf(DeployedCluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return ApiFile.ReadFrom(layout).Find(cluster.Cluster) is { Deleted: null, Account: not Ownership.Nobody } entry ? entry.Region : HomeRegion;
    }

    /// <summary>Makes the servers list a region's store and read its newest backups now. File times always use the real clock.</summary>
    internal void CheckSoon(string region) => File.SetLastWriteTimeUtc(RecordFile(region), DateTime.UtcNow);

    /// <inheritdoc cref="CheckKey"/>
    internal static string ReadKeyFile(string file) =>
        CheckKey(
            File.Exists(file)
                ? System.Text.Encoding.UTF8.GetString(SavedText.ToUtf8(File.ReadAllBytes(file)))
                : throw new RefusalException($"There is no file {file}."),
            file
        );

    /// <exception cref="RefusalException">The file does not contain a region key.</exception>
    internal static string CheckKey(string text, string file) =>
        text.Trim() is { Length: 2 * KeyBytes } key && key.All(char.IsAsciiHexDigit)
            ? key
            : throw new RefusalException($"{file} is not a region key: it must have {2 * KeyBytes} hexadecimal digits.");

    /// <summary>Sets a region's store on this machine. Call <see cref="CopyBackupsAsync"/> afterwards.</summary>
    internal void Replace(string region, RegionRecord record, string key)
    {
        Directory.CreateDirectory(layout.RegionBackups(region), PrivateFile.OwnerOnlyDirectory);
        if (ReadIfIntact(region) is { } former && former != record)
        {
            new FormerStores(layout, region).Add(former);
        }

        PrivateFile.Write(KeyFile(region), key + "\n");
        PrivateFile.Write(RecordFile(region), JsonSerializer.Serialize(record, RegionJson.Default.RegionRecord) + "\n");
    }

    /// <summary>Copies this machine's backups from the region's former stores.</summary>
    internal async Task CopyBackupsAsync(string region, RegionRecord record, CancellationToken cancel)
    {
        // The servers do this too, in each round.
        using var held = FileLock.Take(Path.Combine(layout.Regions, region, "moving.lock"));
        await new FormerStores(layout, region).CopyToAsync(record, cancel);
    }

    internal static IRegionStore Open(RegionRecord record) =>
        new TimedRegionStore(
            record.Bucket is null ? new FolderRegionStore(record.Store, record.IsMarked) : new S3RegionStore(record),
            record.Store,
            TimeProvider.System
        );

    /// <summary>Opens the store that has a backup. Returns null if the backup stays in DIR.</summary>
    internal IRegionStore? OpenStoreOf(BackupEntry backup) => StoreOf(backup) is { } name ? Open(Read(name)!) : null;

    internal static RegionRecord? ReadFile(string file)
    {
        try
        {
            return !File.Exists(file)
                ? null
                : SavedJson.Read(file, RegionJson.Default.RegionRecord) switch
                {
                    { Format: RegionRecord.CurrentFormat, Store: not null } record => record,
                    { Format: > RegionRecord.CurrentFormat } record => throw new RefusalException(
                        $"{file} has format {record.Format}; this version knows {RegionRecord.CurrentFormat}.",
                        Problem.NewerFormat
                    ),
                    _ => throw new RefusalException($"{file} is incomplete."),
                };
        }
        catch (JsonException error)
        {
            throw new RefusalException($"{file} can't be read: {error.Message}", inner: error);
        }
    }

    /// <summary>Whether a backup's file is in DIR, although the deployment has a store.</summary>
    internal bool IsWaiting(BackupEntry backup) => File.Exists(FileOf(backup)) && StoreOf(backup) is not null;

    /// <summary>The place of a backup in DIR.</summary>
    internal string FileOf(BackupEntry backup) => Path.Combine(layout.RegionBackups(backup.Region), backup.Backup + RegionUpload.Ending);

    internal byte[] ReadKey(string region) => Convert.FromHexString(File.ReadAllText(KeyFile(region)).Trim());

    internal string RecordFile(string region) => Path.Combine(layout.Regions, region, "region.json");

    internal string KeyFile(string region) => Path.Combine(layout.Regions, region, "region.key");

    // A damaged file must not prevent its replacement.
    private RegionRecord? ReadIfIntact(string region)
    {
        try
        {
            return Read(region);
        }
        catch (RefusalException damaged) when (damaged.Problem != Problem.NewerFormat)
        {
            return null;
        }
    }

    /// <summary>Checks that a store's files can be listed.</summary>
    /// <exception cref="RefusalException">The store can't be used.</exception>
    public static async Task TryAsync(RegionRecord record, CancellationToken cancel)
    {
        try
        {
            using var store = Open(record);
            await store.ListAsync(withVersions: false, cancel);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new RefusalException($"The store can't be used: {error.Message}", inner: error);
        }
    }
}
