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
            // Skip backups that are known to be damaged, because `strongroom status` already reports them.
            foreach (var backup in ReadBack.Newest(ApiFile.ReadFrom(layout), regions).Where(backup => backup.Damage is null))
            {
                findings.Add(await CheckAsync(layout, regions, backup, cancel));
            }
        }
        catch (RefusalException)
        {
            // A file can't be read. `strongroom status` reports that.
        }

        return [.. findings];
    }

    private static async Task<Finding> CheckAsync(Layout layout, RegionFiles regions, BackupEntry backup, CancellationToken cancel)
    {
        var region = regions.FindRepositoryRegion(backup)!;
        var settings = regions.Read(region)!;
        var createCommand = OwnCommand.In(layout, "backup create", "--cluster", backup.Content, "--region", backup.Region);
        var subject = $"{backup.Backup} of {backup.Content}";
        try
        {
            using var repository = BackupRepositories.Open(settings);
            var damage = await ReadBack.FindDamageAsync(repository, backup, regions.ReadKey(region), cancel);
            if (damage is not null)
            {
                regions.RequestCheck(region);
                var remedy = $"Find out what has changed the file. To make a new backup:\n{createCommand}";
                return new(FindingKind.BackupLost, backup.Content, $"{subject} is damaged in {settings.Store}: {damage}", remedy);
            }

            if (backup.Sha256 is null)
            {
                var text = $"{subject} is from an earlier release, and has no hash to compare";
                return new(FindingKind.BackupDue, backup.Content, text, $"Make a new backup:\n{createCommand}");
            }

            return Finding.Passed($"{subject} was read back from {settings.Store}, and is whole");
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or FormatException)
        {
            var text = $"{subject} can't be read from {settings.Store}: {failed.Message}";
            return new(FindingKind.BackupsNotStored, backup.Content, text, BackupFindings.ExplainRepositoryRepair(createCommand));
        }
    }
}
