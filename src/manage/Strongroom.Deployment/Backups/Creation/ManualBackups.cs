using Strongroom.Aws.SigV4;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.Creation;

/// <summary>Makes the backups that commands ask for.</summary>
public sealed class ManualBackups(Layout layout)
{
    // The servers look for new files every 5 s. A large file needs minutes to reach S3.
    private static readonly TimeSpan PickUpTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan UploadTimeout = TimeSpan.FromMinutes(15);

    private readonly ClusterControl _clusters = new(layout) { Liveness = new(TimeProvider.System) };

    /// <summary>Makes a backup. Refuses one that would lack the cluster's KMS, unless the options allow that.</summary>
    /// <returns>The backup, and the id of the HSM that made it. The id is null for a region's backup.</returns>
    public async Task<(BackupDescription Backup, string? Hsm)> MakeAsync(
        DeployedCluster cluster,
        BackupOptions options,
        IProgress<ProgressReport>? progress,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        if (options is { File: not null, Region: not null })
        {
            throw new RefusalException("Choose either a file or a region for the backup, not both.", "Leave out --out or --region.");
        }

        if (options.Region is not null && !RegionName.IsValid(options.Region))
        {
            throw new RefusalException($"'{options.Region}' is not a region as AWS names them, e.g. xx-west-1.");
        }

        if (!options.WithoutKms && await LacksKmsAsync(cluster, cancel))
        {
            var kmsAdvice = new KmsInBackups(layout).WaitingCluster == cluster.Cluster ? BackupFindings.ExplainUsingKms(layout) + "\n" : "";
            throw new RefusalException(
                $"{cluster.Cluster} makes the keys of a KMS that {layout.Root} does not have, so the backup would be without it.",
                $"{kmsAdvice}To leave the KMS out, repeat the command with --without-kms."
            );
        }

        var result = progress is null
            ? await RunAsync(report: null)
            : await progress.StepAsync(time, "backing up", () => RunAsync(progress.Working), made => made.Backup.Describe());
        if (result.Backup.UnusableKeys > 0)
        {
            progress?.Warning($"The backup can restore only the other keys, so keep the earlier backups. {BackupFindings.KeyRepairAdvice}");
        }

        return result;

        async Task<(BackupDescription Backup, string? Hsm)> RunAsync(Action<string>? report) =>
            options.Region is { } region
                ? (await StoreAsync(cluster, region, !options.WithoutKms, report, time, cancel), null)
                : await SaveToFileAsync(cluster, options, report, time, cancel);
    }

    private async Task<BackupDescription> WriteAsync(DeployedCluster cluster, string file, bool withKms, Action<string>? report, CancellationToken cancel)
    {
        // Wait until 10 ms after the next full second. Backup times have whole seconds, and must not be equal.
        await Task.Delay(1010 - TimeProvider.System.GetUtcNow().Millisecond, cancel);
        var made = await new ClusterBackup(layout, _clusters).WriteAsync(cluster, file, withKms, report, cancel);
        made.ToPosition().Record(layout, file);
        return made;
    }

    private async Task<(BackupDescription Backup, string? Hsm)> SaveToFileAsync(
        DeployedCluster cluster,
        BackupOptions options,
        Action<string>? report,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        // The HSM may have access to other folders than the caller, or only to DIR. So it writes the backup into DIR first.
        var outFile = options.File?.Path;
        var fileInDir = new ManualBackupFolder(layout).PrepareBackupPath(cluster.Cluster, time.GetUtcNow(), isTemporary: outFile is not null);
        try
        {
            var made = await WriteAsync(cluster, fileInDir, !options.WithoutKms, report, cancel);
            var maker = BackupFile.Read(fileInDir).Hsm;
            if (options.File is { } target)
            {
                await target.Copy(fileInDir, target.Path, cancel);
            }

            return (made with { File = outFile ?? fileInDir }, maker);
        }
        finally
        {
            if (outFile is not null)
            {
                BackupFile.Delete(fileInDir);
            }
        }
    }

    /// <summary>Writes a backup with the KMS for the cluster's own region, and reports it as a step.</summary>
    public Task StoreAsync(DeployedCluster cluster, IProgress<ProgressReport> progress, TimeProvider time, CancellationToken cancel) =>
        progress.StepAsync(
            time,
            "backing up",
            () => StoreAsync(cluster, new RegionFiles(layout).RegionOf(cluster), withKms: true, progress.Working, time, cancel),
            backup => backup.Describe()
        );

    /// <summary>Backs up a finished change, so that a restore keeps it. On failure, warns and returns false.</summary>
    internal async Task<bool> TryStoreAsync(DeployedCluster cluster, IProgress<ProgressReport> progress, TimeProvider time, CancellationToken cancel)
    {
        try
        {
            await StoreAsync(cluster, progress, time, cancel);
            return true;
        }
        catch (Exception failed) when (failed is RefusalException or HsmRefusedException or HsmUnreachableException or IOException)
        {
            progress.Warning($"No backup has this change yet, so a restore would undo it: {failed.Message}");
            progress.Line("Remove the cause, and then run:");
            progress.Command(OwnCommand.In(layout, "backup create", "--cluster", cluster.Cluster, "--region", new RegionFiles(layout).RegionOf(cluster)));
            return false;
        }
    }

    /// <summary>Writes a backup for a region, and waits until it is in the region's repository, if any.</summary>
    /// <remarks>The servers move it as they move automatic backups, so this also tests that those arrive.</remarks>
    /// <exception cref="RefusalException">The backup is only in DIR. The servers keep trying.</exception>
    public async Task<BackupDescription> StoreAsync(
        DeployedCluster cluster,
        string region,
        bool withKms,
        Action<string>? report,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        new SharedSettings(layout).InheritRepositories();

        // Write a draft first. The servers upload a published file at once, and need its position by then.
        var file = RegionFiles.PrepareBackupPath(layout, region, _clusters.Hsms(cluster));
        var made = await WriteAsync(cluster, RegionFiles.DraftOf(file), withKms, report, cancel);
        RegionFiles.Publish(file);
        if (new RegionFiles(layout).ReadTarget(region) is not { } repository)
        {
            return made with { File = file };
        }

        report?.Invoke($"moving the backup to {repository.Store}");
        if (await AwaitArrivalAsync(region, Path.GetFileNameWithoutExtension(file), time, cancel) is { } cause)
        {
            throw new RefusalException(
                $"The backup has not reached {repository.Store}, and is only in {file}: {cause}",
                BackupFindings.ExplainRepositoryRepair(OwnCommand.In(layout, "backup create", "--cluster", cluster.Cluster, "--region", region))
            )
            {
                Problem = Problem.BackupNotStored,
            };
        }

        var storedFile = $"{repository.Store.TrimEnd('/')}/{Path.GetFileName(file)}";
        return made with { File = storedFile };
    }

    /// <summary>Whether a KMS server is enrolled in the cluster, but the KMS's records are missing, as after a restore without them.</summary>
    internal async Task<bool> LacksKmsAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        if (await new KmsInBackups(layout).FindStoreAsync(cluster, cancel) is not null)
        {
            return false;
        }

        var hsm = await _clusters.ServingHsmAsync(cluster, except: null, cancel);
        return (await _clusters.ReportAsync(hsm, cancel)).Module.HasKmsServers;
    }

    // Waits until the servers have uploaded a backup and deleted its local file. Returns null, or why that failed.
    internal async Task<string?> AwaitArrivalAsync(string region, string id, TimeProvider time, CancellationToken cancel)
    {
        var pickUpTimer = new PollTimer(PickUpTimeout, time);
        var uploadTimer = new PollTimer(UploadTimeout, time);
        while (new RegionFiles(layout).HasFileOf(region, id))
        {
            var record = ApiFile.ReadFrom(layout);
            if (record.StoreFaults?.FirstOrDefault(fault => fault.Waiting.Contains(id)) is { } fault)
            {
                return fault.Cause;
            }

            var isPickedUp = record.Backups.Any(backup => backup.Backup == id);
            if (pickUpTimer.IsOver && !isPickedUp)
            {
                return "the deployment's servers, which move it, do not run.";
            }

            if (uploadTimer.IsOver)
            {
                return $"the repository has not taken it within {UploadTimeout.TotalMinutes} minutes.";
            }

            await uploadTimer.PauseAsync(cancel);
        }

        return null;
    }
}
