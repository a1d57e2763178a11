using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.Checks;

/// <summary>Reads the newest backups from their repositories now, for <c>strongroom doctor</c>.</summary>
internal static class StoredBackupCheck
{
    public static async Task<Finding[]> RunAsync(Layout layout, CancellationToken cancel)
    {
        var regions = new RegionFiles(layout);
        var findings = new List<Finding>();
        try
        {
            // The status already names the damage that the servers have found.
            foreach (var backup in ReadBack.Newest(ApiFile.ReadFrom(layout), regions).Where(backup => backup.Damage is null))
            {
                findings.Add(await CheckAsync(layout, regions, backup, cancel));
            }
        }
        catch (RefusalException)
        {
            // The status names the file that can't be read.
        }

        return [.. findings];
    }

    private static async Task<Finding> CheckAsync(Layout layout, RegionFiles regions, BackupEntry backup, CancellationToken cancel)
    {
        var name = regions.RepositoryOf(backup)!;
        var settings = regions.Read(name)!;
        var again = OwnCommand.In(layout, "backup", "--cluster", backup.Content, "--region", backup.Region);
        try
        {
            using var repository = BackupRepositories.Open(settings);
            var damage = await ReadBack.FindDamageAsync(repository, backup, regions.ReadKey(name), cancel);
            if (damage is not null)
            {
                regions.RequestCheck(name);
                return new(
                    FindingKind.BackupLost,
                    backup.Content,
                    $"{backup.Backup} of {backup.Content} is damaged in {settings.Store}: {damage}",
                    $"Find out what has changed the file. To make a new backup:\n{again}"
                );
            }

            return backup.Sha256 is null
                ? new(
                    FindingKind.BackupDue,
                    backup.Content,
                    $"{backup.Backup} of {backup.Content} is from an earlier release, and has no hash to compare",
                    $"Make a new backup:\n{again}"
                )
                : Finding.Passed($"{backup.Backup} of {backup.Content} was read back from {settings.Store}, and is whole");
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or FormatException)
        {
            return new(
                FindingKind.BackupsNotStored,
                backup.Content,
                $"{backup.Backup} of {backup.Content} can't be read from {settings.Store}: {failed.Message}",
                BackupFindings.ToReachRepository(again)
            );
        }
    }
}
