using System.Text;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>
/// The file CLUSTER.moved in a former repository names the new one. An empty file is a withdrawn notice. Anybody who can write to the repository can forge a
/// notice, so it only causes a warning. For the same reason, no command fails because of a notice.
/// </summary>
public static class MoveNotice
{
    private const string Ending = ".moved";
    private const int MaxShownLength = 300;

    // Other machines still upload for a moment after the notice. A later backup shows that the cluster uses this repository again.
    private static readonly TimeSpan OutdatedAfter = TimeSpan.FromMinutes(10);

    /// <summary>Warns of each cluster in <paramref name="listed"/> whose backups now go to another repository.</summary>
    /// <returns>Whether there is such a cluster.</returns>
    public static async Task<bool> WarnAsync(
        RegionRecord record,
        IEnumerable<ListedBackup> listed,
        IProgress<ProgressReport> progress,
        CancellationToken cancel
    )
    {
        var hasMoved = false;
        await TryUseAsync(record, ReadNoticesAsync, cancel);
        return hasMoved;

        async Task ReadNoticesAsync(IBackupRepository repository, Dictionary<string, StoredFile> files)
        {
            foreach (var cluster in listed.Where(backup => backup.Entry is not null).GroupBy(backup => backup.Entry!.Content))
            {
                var notice = files.GetValueOrDefault(cluster.Key + Ending);
                bool IsOutdated(StoredFile file) => cluster.Any(backup => backup.Arrived - file.Written > OutdatedAfter);
                if (notice is { Bytes: > 0 } && !IsOutdated(notice))
                {
                    var place = Encoding.UTF8.GetString(await repository.ReadSmallAsync(notice.Name, version: null, cancel)).Trim();
                    hasMoved = true;
                    progress.Warning(
                        $"Warning: a notice in {record.Store} says that the backups of {EscapeAndCut(cluster.Key)} have moved to \"{EscapeAndCut(place)}\". "
                            + "So those here may be outdated. The notice is not authenticated: compare it with your checklist."
                    );
                }
            }
        }
    }

    internal static Task WriteAsync(RegionRecord former, string cluster, string place, CancellationToken cancel) =>
        TryUseAsync(
            former,
            async (repository, files) =>
            {
                // Write nothing into a folder without backups. It may be the mount point of a disk that is not mounted.
                if (RegionUpload.IdsIn(files.Values, RegionUpload.Ending).Any())
                {
                    await repository.UploadAsync(cluster + Ending, Encoding.UTF8.GetBytes(place + "\n"), cancel);
                }
            },
            cancel
        );

    /// <summary>Removes the clusters' move notices from their new repository. Empties those that it keeps.</summary>
    internal static Task WithdrawAsync(RegionRecord present, IEnumerable<string> clusters, CancellationToken cancel) =>
        TryUseAsync(
            present,
            async (repository, files) =>
            {
                var names = clusters.Select(cluster => cluster + Ending);
                foreach (var name in names.Where(name => files.GetValueOrDefault(name) is { Bytes: > 0 }))
                {
                    try
                    {
                        await repository.DeleteAsync(name, cancel);
                    }
                    catch (DeletionRefusedException)
                    {
                        await repository.UploadAsync(name, [], cancel);
                    }
                }
            },
            cancel
        );

    private static string EscapeAndCut(string text) => OperationTexts.Escape(text[..Math.Min(text.Length, MaxShownLength)]);

    private static async Task TryUseAsync(RegionRecord record, Func<IBackupRepository, Dictionary<string, StoredFile>, Task> use, CancellationToken cancel)
    {
        try
        {
            using var repository = BackupRepositories.Open(record);
            await use(repository, await repository.ListByNameAsync(cancel));
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or RefusalException)
        {
            // The steps that need the repository report its failures.
        }
    }
}
