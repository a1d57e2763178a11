using System.Globalization;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>A backup test that has not passed. The file DIR/tested-backups/CLUSTER.TIME.failed contains its cause, and is not signed.</summary>
public sealed record FailedBackupTest(DateTimeOffset Began, string Cause)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";

    public static IEnumerable<FailedBackupTest> ReadAll(Layout layout, string cluster)
    {
        var files = IfPresent.ListFiles(layout.TestedBackups, $"{cluster}.*.failed");
        foreach (var file in files.Order(StringComparer.Ordinal))
        {
            var time = Path.GetFileName(file).Split('.')[1];
            if (DateTimeOffset.TryParseExact(time, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var began))
            {
                yield return new(began, File.ReadAllText(file).Trim());
            }
        }
    }

    /// <summary>Runs a backup test or one of its steps, and leaves a ".failed" file unless it succeeds.</summary>
    /// <remarks>The file is written before the test starts, so that a killed test also counts as failed.</remarks>
    internal static async Task<T> RecordAsync<T>(Layout layout, string cluster, TimeProvider time, Func<Task<T>> test)
    {
        var file = Path.Combine(layout.TestedBackups, $"{cluster}.{time.GetUtcNow().ToString(TimeFormat, CultureInfo.InvariantCulture)}.failed");
        Directory.CreateDirectory(layout.TestedBackups, PrivateFile.OwnerOnlyDirectory);
        DiskSync.Directory(layout.Root);
        PrivateFile.Write(file, "It was interrupted, or is still running.\n");
        try
        {
            var result = await test();
            File.Delete(file);
            DiskSync.DirectoryOf(file);
            return result;
        }
        catch (Exception failed) when (failed is not OperationCanceledException)
        {
            PrivateFile.Write(file, failed.Message + "\n");
            throw;
        }
    }
}
