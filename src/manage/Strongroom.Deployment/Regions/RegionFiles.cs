using System.Security.Cryptography;
using System.Text.Json;
using Strongroom.Deployment.Api.Records;
using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Sharing;

namespace Strongroom.Deployment.Regions;

/// <summary>
/// DIR/regions/REGION: the region's backups while they are being written, the location of the region's store, and the key that all deployments share that use
/// this store.
/// </summary>
public sealed class RegionFiles(Layout layout)
{
    private const int KeyBytes = 32;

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

    /// <returns>Null if the region's backups are in DIR.</returns>
    /// <exception cref="DeploymentException">The region's record can't be read.</exception>
    public RegionRecord? Read(string region) => ReadFile(RecordFile(region));

    /// <summary>The region that gets a cluster's automatic backups.</summary>
    public string RegionOf(DeployedCluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return ApiFile.ReadFrom(layout).Find(cluster.Cluster) is { Deleted: null, Account: not Ownership.Nobody } entry
            ? entry.Region
            : new EndpointFiles(layout).Read()?.Region ?? EndpointRecord.DefaultRegion;
    }

    /// <summary>Sets a region's store for all machines. The servers move the backups that are in DIR there. This method moves those in the region's former store.</summary>
    /// <param name="keyFile">The file with the region key: 64 hexadecimal digits, which must be the same in all deployments that share the store. Created if it
    /// does not exist.</param>
    /// <exception cref="DeploymentException">The store can't be used, the file does not contain a region key, or backups were not moved.</exception>
    public async Task WriteAsync(string region, RegionRecord record, string keyFile, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(record);
        await TryAsync(record, cancel);
        if (!File.Exists(keyFile))
        {
            PrivateFile.Write(keyFile, Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(KeyBytes)) + "\n");
        }

        var key = CheckKey(await SavedText.ReadFileAsync(keyFile, cancel), keyFile);
        new SharedSettings(layout).Set(new RegionStoreSetting(layout, region), RegionStoreSetting.ValueOf(record, key), () => Replace(region, record, key));
        await MoveBackupsAsync(region, record, cancel);
    }

    /// <exception cref="DeploymentException">The file does not contain a region key.</exception>
    internal static string CheckKey(string text, string file) =>
        text.Trim() is { Length: 2 * KeyBytes } key && key.All(char.IsAsciiHexDigit)
            ? key
            : throw new DeploymentException($"{file} is not a region key: it must have {2 * KeyBytes} hexadecimal digits.");

    /// <summary>Sets a region's store on this machine. Call <see cref="MoveBackupsAsync"/> afterwards.</summary>
    internal void Replace(string region, RegionRecord record, string key)
    {
        Directory.CreateDirectory(layout.RegionBackups(region), PrivateFile.OwnerOnlyDirectory);
        if (ReadIfIntact(region) is { } former && former != record)
        {
            new FormerStores(layout, region).Add(former);
        }

        PrivateFile.Write(KeyFile(region), key + "\n");
        PrivateFile.Write(RecordFile(region), JsonSerializer.Serialize(record, DeploymentJson.Default.RegionRecord) + "\n");
    }

    /// <summary>Moves this machine's backups out of the region's former stores.</summary>
    internal async Task MoveBackupsAsync(string region, RegionRecord record, CancellationToken cancel)
    {
        // The servers may be doing this too, if another machine has just set the same store.
        using var held = FileLock.Take(Path.Combine(layout.Regions, region, "moving.lock"));
        await new FormerStores(layout, region).MoveToAsync(record, cancel);

        // Makes the servers list the store again now, because it has changed since they saw the new record. File times always use the real clock.
        File.SetLastWriteTimeUtc(RecordFile(region), DateTime.UtcNow);
    }

    internal static IRegionStore Open(RegionRecord record) => record.Bucket is null ? new FolderRegionStore(record.Store) : new S3RegionStore(record);

    internal static RegionRecord? ReadFile(string file)
    {
        try
        {
            return !File.Exists(file)
                ? null
                : SavedJson.Read(file, DeploymentJson.Default.RegionRecord) switch
                {
                    { Format: RegionRecord.CurrentFormat, Store: not null } record => record,
                    { Format: > RegionRecord.CurrentFormat } record => throw new DeploymentException(
                        $"{file} has format {record.Format}; this version knows {RegionRecord.CurrentFormat}.",
                        Problem.NewerFormat
                    ),
                    _ => throw new DeploymentException($"{file} is incomplete."),
                };
        }
        catch (JsonException error)
        {
            throw new DeploymentException($"{file} can't be read: {error.Message}", inner: error);
        }
    }

    /// <summary>Whether a backup's file is in DIR, although its region has a store.</summary>
    internal bool IsWaiting(BackupEntry backup) =>
        File.Exists(RecordFile(backup.Region)) && File.Exists(Path.Combine(layout.RegionBackups(backup.Region), backup.Backup + RegionUpload.Ending));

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
        catch (DeploymentException damaged) when (damaged.Problem != Problem.NewerFormat)
        {
            return null;
        }
    }

    /// <summary>Checks that a store's files can be listed.</summary>
    /// <exception cref="DeploymentException">The store can't be used.</exception>
    public static async Task TryAsync(RegionRecord record, CancellationToken cancel)
    {
        try
        {
            using var store = Open(record);
            await store.ListAsync(cancel);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new DeploymentException($"The store can't be used: {error.Message}", inner: error);
        }
    }
}
