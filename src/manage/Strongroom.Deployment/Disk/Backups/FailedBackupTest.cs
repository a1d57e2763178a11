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

    /// <summary>Runs a test, or a part of it. The file is written first and deleted after a success, so a killed test also leaves it.</summary>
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
