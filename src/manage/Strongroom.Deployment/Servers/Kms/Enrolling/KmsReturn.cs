using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Kms;
using Strongroom.Kms.Maintenance;
using Strongroom.Kms.Records;
using Strongroom.Store.Anchors;

namespace Strongroom.Deployment.Servers.Kms.Enrolling;

/// <summary>Waits until the KMS serves after a recovery, and until it has checked that the HSMs can use all its keys.</summary>
internal static class KmsReturn
{
    private const int MaxKeysShown = 10;
    private const int MaxApprovals = 3;
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(90);

    // The KMS tries to start every 5 seconds. After this time, its status is not from before the recovery any more.
    private static readonly TimeSpan MaxRetry = TimeSpan.FromSeconds(12);

    /// <summary>Records in the KMS's folder that its cluster is being rolled back. This also works for a restored KMS
    /// that is not in use yet. Returns null if the cluster has no KMS, or if the record exists already.</summary>
    public static OlderRecords? AnnounceRollback(Layout layout, DeployedCluster cluster)
    {
        var isInUse = new KmsFiles(layout).Read()?.Cluster == cluster.Cluster;
        var files = new KmsFiles(isInUse ? layout : layout.RestoredKms);
        var records = new OlderRecords(files.Folder);
        var isOfCluster = isInUse || new KmsInBackups(layout).WaitingCluster == cluster.Cluster;
        if (!isOfCluster || !files.HasFolder || records.WentBack)
        {
            return null;
        }

        records.NoteGoingBack();
        return records;
    }

    /// <param name="layout">A deployment with a KMS.</param>
    /// <param name="approve">Returns the admins' approval of a statement. Null: older records are not accepted.</param>
    /// <param name="whenAccepted">Called after each acceptance of older records.</param>
    /// <exception cref="RefusalException">The KMS does not serve, or has unusable keys.</exception>
    public static async Task AwaitAsync(
        Layout layout,
        Func<string, Task<ReadOnlyMemory<byte>>>? approve,
        IProgress<ProgressReport> progress,
        TimeProvider time,
        CancellationToken cancel,
        Action? whenAccepted = null
    )
    {
        var kms = new KmsMaintenance(layout, time);
        var supervisor = new SupervisorControl(layout, time);
        await supervisor.StartAsync(cancel);
        await kms.AskAsync(new() { Check = true }, cancel);

        // Admins may have to approve again, if another server reports newer records meanwhile.
        HashSet<Acceptance> approved = [];
        var shortWait = new PollTimer(MaxRetry, time);

        // Repeats until the KMS has checked its keys and serves. It fails after MaxWait, or already after MaxRetry
        // if only admins can help.
        for (var longWait = new PollTimer(MaxWait, time); ; await longWait.PauseAsync(cancel))
        {
            var report = await kms.ReadAsync(cancel);
            var olderState = report.Older is { } older ? Acceptance.Parse(older) : null;
            var mayAskAdmins = approved.Count < MaxApprovals;
            if (olderState is not null && !approved.Contains(olderState) && mayAskAdmins && approve is not null)
            {
                approved.Add(olderState);
                progress.Line($"The KMS does not serve: {OlderRecords.Describe(olderState)}.");
                var approval = await approve(OlderRecords.StatementOf(olderState));
                await kms.AskAsync(new() { AcceptOlder = approval.ToArray() }, cancel);
                progress.Done($"the KMS's records are accepted as they were at sequence {olderState.Head.Sequence}");
                whenAccepted?.Invoke();
                longWait = new PollTimer(MaxWait, time);
                shortWait = new PollTimer(MaxRetry, time);
            }

            var isChecked = !report.IsChecking;
            if (isChecked && report.Unusable is [_, ..] unusable)
            {
                throw UnusableKeysError(unusable, new KeyCheck(new KmsFiles(layout).Folder).ResultFile);
            }

            if (!isChecked && !shortWait.IsOver)
            {
                continue;
            }

            var status = (await new StatusReader(layout, time).ReadAsync(cancel)).Kms!;
            if (isChecked && status.IsServing)
            {
                new EndpointSetup(layout, time).SyncWithRecords();
                await supervisor.StartAsync(cancel);
                progress.Done($"the KMS serves: {status.Text}");
                return;
            }

            var needsAdmins = status.Obstacle is KmsObstacle.NotEnrolled or KmsObstacle.KeyMissing || report.Damaged is not null || olderState is not null;
            if (longWait.IsOver || (shortWait.IsOver && needsAdmins))
            {
                throw status.IsServing
                    ? new RefusalException(
                        "The KMS serves, but has not finished checking its keys. To see the result later, run:",
                        OwnCommand.In(layout, "status")
                    )
                    : new RefusalException($"The KMS does not serve: {status.Text}") { Problem = ProblemOf(status, report) };
            }
        }
    }

    private static Problem ProblemOf(KmsStatus status, MaintenanceReport report) =>
        status.Obstacle switch
        {
            KmsObstacle.NotEnrolled => Problem.KmsNotEnrolled,
            KmsObstacle.KeyMissing => Problem.KmsKeysMissing,
            _ => report.Older is null ? Problem.Other : Problem.KmsRecordsOlder,
        };

    private static RefusalException UnusableKeysError(string[] keys, string file) =>
        new(
            $"The KMS serves, but the HSMs can't use {keys.Length} of its keys. {file} lists them:\n  {string.Join("\n  ", keys.Take(MaxKeysShown))}",
            "Start all HSMs of the cluster. If the keys stay unusable, restore a backup from the time of these KMS records, or schedule the deletion of these keys."
        )
        {
            Problem = Problem.KmsKeysMissing,
        };
}
