using System.Security.Cryptography;
using System.Text.Json;
using Strongroom.ControlPlane.Backups;
using Strongroom.ControlPlane.Deployment;
using Strongroom.Files;

namespace Strongroom.ControlPlane.Regions;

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
    /// <param name="layout">The deployment's paths.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="hsms">The cluster's HSMs. One of them writes the backup.</param>
    public static string NewBackup(Layout layout, string region, IEnumerable<HsmRecord> hsms)
    {
        ArgumentNullException.ThrowIfNull(layout);
        new RootKeyCopies(layout).Keep(hsms);
        Directory.CreateDirectory(layout.RegionBackups(region), PrivateFile.OwnerOnlyDirectory);
        return Path.Combine(layout.RegionBackups(region), $"backup-{ResourceName.Draw()}.backup");
    }

    /// <returns>Null if the region's backups are in DIR.</returns>
    /// <exception cref="ControlPlaneException">The region's record can't be read.</exception>
    public RegionRecord? Read(string region)
    {
        try
        {
            return !File.Exists(RecordFile(region))
                ? null
                : SavedJson.Read(RecordFile(region), DeploymentJson.Default.RegionRecord) switch
                {
                    { Format: RegionRecord.CurrentFormat, Store: not null } record => record,
                    { Format: > RegionRecord.CurrentFormat } record => throw new ControlPlaneException(
                        $"{RecordFile(region)} has format {record.Format}; this version knows {RegionRecord.CurrentFormat}.",
                        Problem.NewerFormat
                    ),
                    _ => throw new ControlPlaneException($"{RecordFile(region)} is incomplete."),
                };
        }
        catch (JsonException error)
        {
            throw new ControlPlaneException($"{RecordFile(region)} can't be read: {error.Message}", inner: error);
        }
    }

    /// <summary>Sets a region's store. Backups that are in DIR are moved there.</summary>
    /// <param name="region">The region's name.</param>
    /// <param name="record">The store.</param>
    /// <param name="keyFile">The file with the region key: 64 hexadecimal digits, which must be the same in all deployments that share the store. Created if it
    /// does not exist.</param>
    /// <exception cref="ControlPlaneException">The store can't be used, or the file does not contain a region key.</exception>
    public async Task WriteAsync(string region, RegionRecord record, string keyFile, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(record);
        await TryAsync(record, cancel).ConfigureAwait(false);
        if (!File.Exists(keyFile))
        {
            PrivateFile.Write(keyFile, Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(KeyBytes)) + "\n");
        }

        var key = (await SavedText.ReadFileAsync(keyFile, cancel).ConfigureAwait(false)).Trim();
        if (key.Length != 2 * KeyBytes || key.Any(digit => !char.IsAsciiHexDigit(digit)))
        {
            throw new ControlPlaneException($"{keyFile} is not a region key: it must have {2 * KeyBytes} hexadecimal digits.");
        }

        Directory.CreateDirectory(layout.RegionBackups(region), PrivateFile.OwnerOnlyDirectory);
        PrivateFile.Write(KeyFile(region), key + "\n");
        PrivateFile.Write(RecordFile(region), JsonSerializer.Serialize(record, DeploymentJson.Default.RegionRecord) + "\n");
    }

    internal static IRegionStore Open(RegionRecord record) => record.Bucket is null ? new FolderRegionStore(record.Store) : new S3RegionStore(record);

    internal byte[] ReadKey(string region) => Convert.FromHexString(File.ReadAllText(KeyFile(region)).Trim());

    private string RecordFile(string region) => Path.Combine(layout.Regions, region, "region.json");

    private string KeyFile(string region) => Path.Combine(layout.Regions, region, "region.key");

    private static async Task TryAsync(RegionRecord record, CancellationToken cancel)
    {
        try
        {
            using var store = Open(record);
            await store.ListAsync(cancel).ConfigureAwait(false);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new ControlPlaneException($"The store can't be used: {error.Message}", inner: error);
        }
    }
}
