using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Repositories.S3;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>Connects to the store that a <see cref="RegionRecord"/> describes.</summary>
internal static class RegionStores
{
    public static IRegionStore Open(RegionRecord record) => Open(record, record, hasManyFiles: false);

    /// <summary>Opens a folder inside a store.</summary>
    /// <param name="hasManyFiles">Whether each listing gets the longer time limit.</param>
    public static IRegionStore OpenBelow(RegionRecord record, string path, bool hasManyFiles = false) =>
        Open(record, record with { Store = $"{record.Store.TrimEnd('/')}/{path}", IsMarked = false }, hasManyFiles);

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
            throw new RefusalException($"The backup repository can't be used: {error.Message}", inner: error);
        }
    }

    private static TimedRegionStore Open(RegionRecord root, RegionRecord record, bool hasManyFiles)
    {
        if (record.Bucket is not null)
        {
            return new(new S3RegionStore(record), record.Store, TimeProvider.System) { HasManyFiles = hasManyFiles };
        }

        return new(new FolderRegionStore(record.Store, record.IsMarked), record.Store, TimeProvider.System)
        {
            HasManyFiles = hasManyFiles,
            AwaitAnswer = FolderGate.Of(root.Store).PassAsync,
        };
    }
}
