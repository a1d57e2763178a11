using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>Does this machine's parts of the jobs that other machines have opened. It runs in the servers' control plane.</summary>
public sealed class JobService(Layout layout, ILogger log) : IProgress<ProgressReport>
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // Only the loop uses these fields.
    private readonly Dictionary<string, (DeployedCluster Cluster, JobRecords Records)> _clusters = [];
    private readonly RepeatFilter _failures = new(log.JobNotRun);

    public Task RunAsync(CancellationToken stop)
    {
        Task StepOnThreadPoolAsync(CancellationToken cancel) => Task.Run(() => StepAsync(cancel), cancel);
        return Background.RepeatAsync(Interval, TimeProvider.System, StepOnThreadPoolAsync, JobWorker.IsFailure, _failures.Report, stop);
    }

    void IProgress<ProgressReport>.Report(ProgressReport value)
    {
        if (value is { Text: not "", Kind: not ProgressKind.Working })
        {
            log.JobStep(value.Text);
        }
    }

    private async Task StepAsync(CancellationToken cancel)
    {
        foreach (var cluster in DeploymentFile.Read(layout).Clusters)
        {
            if (!_clusters.TryGetValue(cluster.Cluster, out var cached) || cached.Cluster.Member != cluster.Member)
            {
                cached = (cluster, new JobRecords(layout, cluster));
                _clusters[cluster.Cluster] = cached;
            }

            if (cached.Records.Shared.HasOtherMachines)
            {
                HsmIdentity.Publish(layout, cached.Records);
                await WorkOnOpenJobsAsync(cluster, cached.Records, cancel);
            }
        }
    }

    private async Task WorkOnOpenJobsAsync(DeployedCluster cluster, JobRecords records, CancellationToken cancel)
    {
        static bool MayHaveWorkHere(JobProgress job) => job.Unfinished is [] || job.Unfinished.Any(member => member.IsHere);
        foreach (var open in records.ListOpen().Where(job => job.Failed is null && MayHaveWorkHere(job)))
        {
            // Observe before claiming. It takes seconds if a machine is away, and a command may need the job meanwhile.
            var state = open with { Members = await records.ObserveAsync(open.Members, cancel) };
            var worker = new JobWorker(layout, cluster, records, person: null, this);
            var hasWork = state.Unfinished is [] || state.FindOwnTurn(isAttended: false) is not null;
            using var claim = hasWork ? worker.TryClaim(state.Job) : null;
            if (claim is not null)
            {
                await worker.StepAsync(state, cancel);
            }
        }
    }
}
