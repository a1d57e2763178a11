using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>The empty file logs/CLUSTER~SOURCE~PART~expired. It tells <c>backup prune</c> that a log has expired, up to and including this part.</summary>
internal sealed record LogNotice(string Cluster, string Source, string Part)
{
    private string Name => $"{Cluster}~{Source}~{Part}~expired";

    public static async Task<LogNotice[]> ListAsync(RegionRecord repository, CancellationToken cancel)
    {
        using var opened = Open(repository);
        try
        {
            return [.. (await opened.ListAsync(withVersions: false, cancel)).Select(file => Parse(file.Name.Split('~'))).OfType<LogNotice>()];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    public async Task WriteAsync(RegionRecord repository, CancellationToken cancel)
    {
        if (!(await ListAsync(repository, cancel)).Contains(this))
        {
            using var opened = Open(repository);
            await opened.UploadAsync(Name, [], cancel);
        }
    }

    public async Task DeleteAsync(RegionRecord repository, CancellationToken cancel)
    {
        using var opened = Open(repository);
        await opened.DeleteAsync(Name, cancel);
    }

    private static LogNotice? Parse(string[] words) =>
        words is [var cluster, var source, var part, "expired"] && words.All(LogPiece.IsValidName) ? new(cluster, source, part) : null;

    private static IBackupRepository Open(RegionRecord repository) => BackupRepositories.OpenBelow(repository, "logs");
}
