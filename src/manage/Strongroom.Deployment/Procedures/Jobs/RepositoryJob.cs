using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Sandbox;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>The job of <c>strongroom backup repository move</c>. No machine uses the new repository before all have written to it, so no backup fails.</summary>
public static class RepositoryJob
{
    private static readonly TimeSpan LogsCopiedWithin = TimeSpan.FromHours(1);
    private static readonly TimeSpan CheckFormerEvery = TimeSpan.FromSeconds(30);

    public static async Task RunAsync(JobRun run, string region, RegionRecord repository, CancellationToken cancel)
    {
        var files = new RegionFiles(run.Layout);
        var former = files.Read(region)
            ?? throw new RefusalException(
                $"{region} has no backup repository that could be moved.",
                $"{OwnCommand.In(run.Layout, "backup repository set", "LOCATION", "--region", region)} --region-key FILE"
            );
        if (repository.Store.TrimEnd('/') == former.Store.TrimEnd('/'))
        {
            repository = repository with { Store = former.Store };
        }

        RepositoryPlace.Require(run.Layout, repository, files.KeyFile(region));
        var withCredentials = repository.Credentials is { } file ? S3CredentialsFile.Embed(repository, file) : repository;

        // Admins should not be asked to approve a repository that does not work.
        await ProbeAsync(run.Layout, region, withCredentials, cancel);
        var arguments = new JsonObject { ["region"] = region, ["store"] = JsonSerializer.SerializeToNode(withCredentials, RegionJson.Default.RegionRecord) };
        var hasSwitchedHere = former == withCredentials;
        var isJobDone = hasSwitchedHere && run.IsDone(JobNames.Repository, arguments);
        if (!isJobDone && hasSwitchedHere && IsSettled(run, region, withCredentials))
        {
            run.Progress.Done($"there is nothing to do: {region} already has its backups in {FormatLocation(repository)}, with these settings");
            return;
        }

        if (!isJobDone)
        {
            await run.RunAsync(JobNames.Repository, arguments, cancel);
        }

        run.Progress.Done($"every machine stores the backups of {region} in {repository.Store}, and has copied its earlier ones");
        await new ManualBackups(run.Layout).StoreAsync(run.Cluster, run.Progress, TimeProvider.System, cancel);
        if (hasSwitchedHere)
        {
            AdviseAfterSwitch(run, repository);
            return;
        }

        if (FormatLocation(former) == FormatLocation(repository))
        {
            return;
        }

        AdviseChecklist(run, repository);
        if (!IsSameFolder(run, former))
        {
            run.Progress.Line($"{FormatLocation(former)} gets no new backups. Those of lost or removed machines are not copied. Keep it while you need them.");
        }
    }

    internal static async Task CloseAsync(JobRun run, Job job, CancellationToken cancel)
    {
        await new ManualBackups(run.Layout).StoreAsync(run.Cluster, run.Progress, TimeProvider.System, cancel);
        AdviseAfterSwitch(run, ArgumentsOf(job).Store);
    }

    internal static ProcedureStep[] ListProbeSteps(JobTurn turn)
    {
        var (region, repository) = ArgumentsOf(turn.Job);
        return [SameFolderCheck(turn, repository), Check("try the new repository", cancel => ProbeAsync(turn.Layout, region, repository, cancel))];
    }

    internal static ProcedureStep[] ListMoveSteps(JobTurn turn)
    {
        var (region, repository) = ArgumentsOf(turn.Job);
        var files = new RegionFiles(turn.Layout);
        return
        [
            SameFolderCheck(turn, repository),
            Change("mark the folder", () => FolderRepository.Mark(repository.Store)).Unless(() => !repository.IsMarked),
            Change("copy the backups", CopyAsync).WithoutLock(),
            Ensure("wait until the servers have copied the logs", AwaitLogsAsync).WithoutLock(),
        ];

        // Leaves a notice of the move in the former repository. If the two locations turn out to be the same
        // repository, ApplyAsync removes the notice.
        async Task CopyAsync(CancellationToken cancel)
        {
            if (files.Read(region) is { } former && FormatLocation(former) != FormatLocation(repository))
            {
                foreach (var cluster in files.ListClustersOf(region))
                {
                    await MoveNotice.WriteAsync(former, cluster, FormatLocation(repository), cancel);
                }
            }

            await new RepositoryChange(turn.Layout).ApplyAsync(region, repository, files.ReadKeyText(region), cancel);
        }

        async Task AwaitLogsAsync(CancellationToken cancel)
        {
            PollTimer? nextCheck = null; // Null in the first round, which checks the former repository at once.
            for (var poll = new PollTimer(LogsCopiedWithin); files.ListUncopied(region).Any(); await poll.PauseAsync(cancel))
            {
                if (nextCheck is { IsOver: true })
                {
                    turn.Progress.Line("The servers are still copying the logs. If that fails, `strongroom status` says why.");
                }

                if (nextCheck is null or { IsOver: true })
                {
                    await RequireFormerLogsAsync(turn.Layout, region, cancel);
                    nextCheck = new(CheckFormerEvery);
                }

                if (poll.IsOver)
                {
                    throw new RefusalException("The logs are not copied yet.", "`strongroom status` on that machine says why.");
                }
            }
        }
    }

    // True if the cluster's shared setting names this repository and no move is open. This machine's own files are
    // not enough, because a cancelled move can leave them different from that setting.
    private static bool IsSettled(JobRun run, string region, RegionRecord repository)
    {
        var setting = run.Records.Read().Find(SharedValue.Kind, new RepositorySetting(run.Layout, region).Name);
        var clusterRepository = JsonNode.Parse(setting?.Json ?? "{}")!["store"]?.Deserialize(RegionJson.Default.RegionRecord);
        return run.FindOpen(JobNames.Repository) is null && clusterRepository == repository;
    }

    // Fails if a former repository can't be listed. The servers would retry it forever, so the wait would not end.
    private static async Task RequireFormerLogsAsync(Layout layout, string region, CancellationToken cancel)
    {
        foreach (var logs in FormerLogFiles.ListComplete(layout, region))
        {
            if (logs.TryRead()?.Record is not { } former)
            {
                continue;
            }

            try
            {
                using var opened = BackupRepositories.Open(former);
                await opened.ListAsync(withVersions: false, cancel);
            }
            catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
            {
                throw new RefusalException(
                    $"The logs were not copied from {former.Store}: {failed.Message}",
                    $"Repair that. If {former.Store} is permanently lost, delete the folder {logs.Folder}.",
                    failed
                );
            }
        }
    }

    // The advice can't name the former repository, because this machine has already switched and forgotten it.
    private static void AdviseAfterSwitch(JobRun run, RegionRecord repository)
    {
        AdviseChecklist(run, repository);
        run.Progress.Line("Backups of lost or removed machines are not copied. Keep any former repository for them.");
    }

    private static void AdviseChecklist(JobRun run, RegionRecord repository) =>
        run.Progress.Line($"Correct your checklist: a restore now needs --repository {FormatLocation(repository)}.");

    internal static string FormatLocation(RegionRecord repository) =>
        repository.S3Endpoint is { } endpoint ? $"{repository.Store} --s3-endpoint {endpoint}" : repository.Store;

    // Whether the former and the new path lead to the same folder, through a link or a second mount. If so, the
    // marker file that this job wrote to the new path is also visible at the former path.
    internal static bool IsSameFolder(JobRun run, RegionRecord former) =>
        former.Bucket is null
        && JobRecords.Find(run.Records.Read(), Job.Kind, JobNames.Repository) is { } job
        && new FolderRepository(former.Store).HasJobMarker(job.Id);

    // An unmounted folder is writable too. So the first machine writes a marker file, and all others must find it.
    private static ProcedureStep SameFolderCheck(JobTurn turn, RegionRecord repository) =>
        Check("check that all machines have the same folder", () => RequireMarkerFile(turn, repository));

    private static void RequireMarkerFile(JobTurn turn, RegionRecord repository)
    {
        var folder = new FolderRepository(repository.Store);
        if (repository.Bucket is null && turn.Hsm.Hsm == turn.Job.First)
        {
            folder.WriteJobMarker(turn.Job.Id);
        }

        if (repository.Bucket is null && !folder.HasJobMarker(turn.Job.Id))
        {
            throw new RefusalException(
                $"{repository.Store} is not the same folder here as on the machine that has begun the job, or that machine has not done its part yet.",
                "Mount the repository on both."
            );
        }
    }

    private static (string Region, RegionRecord Store) ArgumentsOf(Job job)
    {
        var arguments = job.ParseArguments();
        return ((string)arguments["region"]!, arguments["store"].Deserialize(RegionJson.Default.RegionRecord)!);
    }

    // Does not write the file that marks the folder as a repository. If the folder is an empty mount point, that file
    // would hide the missing mount.
    private static Task ProbeAsync(Layout layout, string region, RegionRecord repository, CancellationToken cancel)
    {
        var files = new RegionFiles(layout);
        ServiceFolders.Require(layout, repository);
        return RepositoryProbe.RunAsync(repository with { IsMarked = false }, files.ReadKey(region), files.KeyFile(region), cancel);
    }
}
