using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Repositories.S3;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>Connects to the repository that a <see cref="RegionRecord"/> describes.</summary>
internal static class BackupRepositories
{
    public static IBackupRepository Open(RegionRecord record) => Open(record, record, hasManyFiles: false);

    /// <param name="hasManyFiles">Whether each listing gets the longer time limit.</param>
    public static IBackupRepository OpenBelow(RegionRecord record, string path, bool hasManyFiles = false) =>
        Open(record, record with { Store = $"{record.Store.TrimEnd('/')}/{path}", IsMarked = false }, hasManyFiles);

    /// <summary>Checks that a repository's files can be listed.</summary>
    /// <exception cref="RefusalException">The repository can't be used.</exception>
    public static async Task RequireListableAsync(RegionRecord record, CancellationToken cancel)
    {
        try
        {
            using var repository = Open(record);
            await repository.ListAsync(withVersions: false, cancel);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new RefusalException($"The backup repository can't be used: {error.Message}", inner: error);
        }
    }

    // Opens record, which is either root or a folder below it. All folders of one repository share the gate of root.
    private static TimedRepository Open(RegionRecord root, RegionRecord record, bool hasManyFiles)
    {
        if (record.Bucket is not null)
        {
            return new(new S3Repository(record), record.Store, TimeProvider.System) { HasManyFiles = hasManyFiles };
        }

        return new(new FolderRepository(record.Store, record.IsMarked), record.Store, TimeProvider.System)
        {
            HasManyFiles = hasManyFiles,
            AwaitAnswer = FolderGate.Of(root.Store).WaitForAnswerAsync,
        };
    }
}
