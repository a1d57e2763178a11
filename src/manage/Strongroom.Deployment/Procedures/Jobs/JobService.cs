using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>Does this machine's parts of the jobs that other machines have opened. It runs in the servers' control plane.</summary>
public sealed class JobService(Layout layout, ILogger log) : IProgress<ProgressReport>
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // Only the loop uses these fields.
    private readonly Dictionary<string, (DeployedCluster Cluster, JobRecords Records)> _known = [];
    private string? _failure;

    public Task RunAsync(CancellationToken stop) =>
        Background.RepeatAsync(Interval, TimeProvider.System, cancel => Task.Run(() => StepAsync(cancel), cancel), JobWorker.IsFailure, NoteFailure, stop);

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
            if (!_known.TryGetValue(cluster.Cluster, out var known) || known.Cluster.Member != cluster.Member)
            {
                known = (cluster, new JobRecords(layout, cluster));
                _known[cluster.Cluster] = known;
            }

            if (known.Records.Shared.HasOtherMachines)
            {
                HsmIdentity.Publish(layout, known.Records);
                await WorkAsync(cluster, known.Records, cancel);
            }
        }
    }

    private async Task WorkAsync(DeployedCluster cluster, JobRecords records, CancellationToken cancel)
    {
        foreach (var open in records.ListOpen().Where(job => job.Failed is null && (job.Unfinished is [] || job.Unfinished.Any(member => member.IsHere))))
        {
            // A machine that is away makes this take seconds. A command must be able to claim the job meanwhile.
            var seen = open with { Members = await records.ObserveAsync(open.Members, cancel) };
            var worker = new JobWorker(layout, cluster, records, person: null, this);
            using var claim = seen.Unfinished is [] || seen.FindOwnTurn(isAttended: false) is not null ? worker.TryClaim(seen.Job) : null;
            if (claim is not null)
            {
                await worker.StepAsync(seen, cancel);
            }
        }
    }

    private void NoteFailure(string cause)
    {
        if (cause != _failure)
        {
            log.JobNotRun(_failure = cause);
        }
    }
}
