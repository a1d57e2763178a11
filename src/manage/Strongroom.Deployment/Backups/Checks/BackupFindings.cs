using System.Globalization;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.Checks;

/// <summary>Adds the next step to each result of <see cref="BackupCheck"/>.</summary>
public static class BackupFindings
{
    internal const string KeyRepairAdvice =
        "`strongroom logs` names the unusable keys. To keep them, take them from a backup in which they work: docs/operate/repair.md. Otherwise, delete them or schedule their deletion.";

    public static IEnumerable<Finding> Of(string directory, IEnumerable<BackupStatus> backups) => backups.SelectMany(status => FindingsOf(directory, status));

    public static void Warn(string directory, IEnumerable<BackupStatus> backups, IProgress<ProgressReport> progress)
    {
        foreach (var finding in Of(directory, backups).Where(finding => finding.Remedy is not null))
        {
            progress.Warning($"{finding.Text.TrimEnd('.')}.\n{finding.Remedy}");
        }
    }

    /// <summary>Reports a warning for each fault of a cluster's backups, including a KMS that was not restored.</summary>
    public static void WarnOfFaults(Layout layout, DeployedCluster cluster, IProgress<ProgressReport> progress, TimeProvider time) =>
        Warn(layout.Root, BackupCheck.Run(layout, time.GetUtcNow()).Where(status => status.IsFailing && status.Cluster == cluster.Cluster), progress);

    /// <summary>Says how to use a restored KMS that found another endpoint or KMS in its place.</summary>
    public static string ExplainUsingKms(Layout layout)
    {
        var howToUse = new ServerFolders(layout).HasKms
            ? "A deployment can have only one KMS. To use the backup's, run `strongroom restore` with another --dir."
            : $"To use it, let the backup's endpoint replace this one. Users and access keys of this endpoint then stop working:\n{OwnCommand.In(layout, "restore", "--replace-endpoint")}";
        return $"{howToUse}\nTo do without it: rm -r {ShellWord.Quote(new KmsInBackups(layout).WaitingFolder)}";
    }

    /// <summary>Says what to do if backups do not reach a repository.</summary>
    public static string ExplainRepositoryRepair(string retry) =>
        $"Repair the repository, or choose another with `strongroom backup repository set`. `strongroom doctor` checks whether a service may use it. Then run:\n{retry}";

    private static IEnumerable<Finding> FindingsOf(string directory, BackupStatus status)
    {
        if (status is { Problems: [], Last: { } last })
        {
            var place = status.Store is null ? "on this machine only" : $"to {status.Store}";
            var count = status.NewKeys?.ToString(CultureInfo.InvariantCulture) ?? "unknown";
            var keysNote = status.NewKeys == 0 ? "" : $". Keys and KMIP objects that were created, changed or re-encrypted after this backup: {count}";
            var day = last.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
            return [Finding.Passed($"{status.Cluster} was backed up on {day}, {place}{keysNote}")];
        }

        return status.Problems.Select(problem => new Finding(KindOf(problem), status.Cluster, problem.Text, Remedy(new Layout(directory), status, problem.Kind))
        {
            Summary = Summary(status.Cluster, problem.Kind),
            Origin = problem.Origin,
        });
    }

    private static FindingKind KindOf(BackupProblem problem) =>
        problem.Kind switch
        {
            BackupProblemKind.NotStored => FindingKind.BackupsNotStored,
            BackupProblemKind.Missing or BackupProblemKind.Damaged => problem.IsFault ? FindingKind.BackupLost : FindingKind.OlderBackupsLost,
            BackupProblemKind.Outranked => FindingKind.BackupOutranked,
            BackupProblemKind.Scheduled => FindingKind.BackupsDeletedEarly,
            BackupProblemKind.KmsNotRestored => FindingKind.KmsNotRestored,
            _ => problem.IsFault ? FindingKind.BackupIncomplete : FindingKind.BackupDue,
        };

    private static string Summary(string cluster, BackupProblemKind kind) =>
        kind switch
        {
            BackupProblemKind.Unreadable => $"The state of the backups of {cluster} can't be read.",
            BackupProblemKind.Overdue => $"{cluster} has no recent backup.",
            BackupProblemKind.NotStored => $"The backups of {cluster} do not reach their repository.",
            BackupProblemKind.Missing => $"Backups of {cluster} have disappeared from their repository.",
            BackupProblemKind.Damaged => $"Backups of {cluster} are damaged in their repository.",
            BackupProblemKind.Outranked => $"A restore of {cluster} would not choose its newest backup.",
            BackupProblemKind.UnusableKeys => $"The newest backup of {cluster} has unusable keys.",
            BackupProblemKind.Scheduled => $"Backups of {cluster} will be deleted early.",
            BackupProblemKind.KmsNotRestored => $"The restored KMS of {cluster} is not in use yet.",
            _ => $"The newest backup of {cluster} lacks the KMS.",
        };

    private static string Remedy(Layout layout, BackupStatus status, BackupProblemKind kind)
    {
        var create = OwnCommand.In(layout, "backup create", "--cluster", status.Cluster, "--region", status.Region);
        return kind switch
        {
            BackupProblemKind.Unreadable => "Put back a good copy of the file.",
            BackupProblemKind.NotStored => ExplainRepositoryRepair(create),
            BackupProblemKind.Missing => $"Check that the repository is mounted, and that nothing else deletes its files. To make a new backup:\n{create}",
            BackupProblemKind.Damaged => $"Find out what has changed the files. To make a new backup:\n{create}",
            BackupProblemKind.Outranked =>
                "If a disk or a snapshot was put back, that backup has keys that the cluster lacks. Start and unseal all machines, and follow docs/operate/old-disks.md.\n"
                    + $"Only if you want to give that backup up, stop any trial that writes to the repository. Run `strongroom cluster key rotate` until the cluster has a higher epoch, and then:\n{create}",
            BackupProblemKind.UnusableKeys => $"{KeyRepairAdvice} Then run:\n{create}",
            BackupProblemKind.Scheduled => "If nobody wanted that, cancel it on any machine: aws cloudhsmv2 restore-backup --backup-id BACKUP",
            BackupProblemKind.KmsNotRestored => ExplainContinuingRestore(layout, status.Cluster) ?? ExplainUsingKms(layout),
            _ => $"This command makes a complete backup, or says what is wrong:\n{create}",
        };
    }

    // After an interrupted restore, the right advice is to continue it, not to replace an endpoint or delete the KMS.
    private static string? ExplainContinuingRestore(Layout layout, string cluster)
    {
        var entry = Array.Find(new Journal(layout).ReadIfIntact(), open => open.Command == LoadedBackup.Command && open.Cluster == cluster);
        return entry is { IsInterrupted: true } ? $"The restore has not finished. To continue, run:\n{entry.CommandToContinue(layout)}" : null;
    }
}
