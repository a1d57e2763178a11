using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>Runs a <see cref="LogTransfer"/> for each former repository of this machine, and then forgets that repository's key. One loop calls it.</summary>
/// <param name="listRepositories">Returns the present repository of each cluster.</param>
internal sealed class FormerLogs(Layout layout, Func<LogRepository[]> listRepositories)
{
    private FormerLogFiles[] _lastListing = [];

    public FormerLogs(Layout layout)
        : this(layout, () => [.. DeploymentFile.Read(layout).Clusters.Select(cluster => LogRepository.FindFor(layout, cluster)).OfType<LogRepository>()]) { }

    /// <summary>Copies the logs of the former repositories. A newly listed repository waits until the next call, so
    /// that the command that replaces it can finish writing the new settings.</summary>
    /// <exception cref="IOException">Some logs were not copied.</exception>
    public async Task CopyAsync(CancellationToken cancel)
    {
        var previousListing = _lastListing;
        _lastListing = [.. new RegionFiles(layout).RegionsWithRepository.SelectMany(region => FormerLogFiles.ListComplete(layout, region))];
        string? failure = null;
        foreach (var files in _lastListing.Intersect(previousListing))
        {
            try
            {
                await CopyFromAsync(files, cancel);
            }
            catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or RefusalException)
            {
                failure = $"{failed.Message.TrimEnd('.')}. The machine keeps trying. To go on without these logs, delete {files.Folder}";
            }
        }

        if (failure is not null)
        {
            throw new IOException(failure);
        }
    }

    private async Task CopyFromAsync(FormerLogFiles files, CancellationToken cancel)
    {
        foreach (var present in listRepositories().Where(repository => repository.Former.Contains(files)))
        {
            var former = present.OpenFormer(files);
            if (!former.IsSameAs(present))
            {
                await new LogTransfer(former, present).RunAsync(cancel);
            }
        }

        files.Delete();
    }
}
