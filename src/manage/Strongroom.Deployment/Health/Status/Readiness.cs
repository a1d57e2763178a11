using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Deployment.Health.Status;

/// <summary>Starts a DIR and waits until each HSM reports that it serves, or what it waits for.</summary>
public sealed class Readiness(Layout layout, TimeProvider? time = null)
{
    // An HSM with one million keys is ready within 30 s. A busy machine is given twice that time.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    // If an HSM ends this often during the wait, waiting longer does not help. Starts before the wait don't count.
    private const int HopelessStarts = 3;

    // The servers for other clients need the HSMs, so they begin to serve after the HSMs.
    private static readonly TimeSpan MaxWaitForServers = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time = time ?? TimeProvider.System;

    /// <summary>Whether the wait for a single HSM also ends when that HSM keeps failing.</summary>
    internal bool GivesUp { get; init; }

    public async Task<DeploymentStatus> StartAsync(CancellationToken cancel)
    {
        // If a newer supervisor runs, this release's folder will be deleted, so DIR must not be linked to it.
        if (!await new SupervisorControl(layout, _time).IsNewerAsync(cancel))
        {
            InstalledPrograms.Link(layout);
            new FolderMove(layout).CorrectPathsForStart();
        }

        TryWriteEnvironment();
        await new SupervisorControl(layout, _time).StartAsync(cancel);
        var reader = new StatusReader(layout, _time);
        var status = await WaitForHsmsAsync(reader, only: null, cancel);
        new HsmAddresses(layout).RecordAddresses(status.Hsms.ToDictionary(hsm => hsm.Hsm, hsm => hsm.Address));

        // Waits for the servers, unless the HSMs that they need don't serve.
        using var deadline = new AnswerDeadline(MaxWaitForServers, _time, cancel);
        for (var poll = new PollTimer(MaxWait, _time); ; await poll.PauseAsync(cancel))
        {
            status = await reader.AddServersAsync(status, cancel);
            if (status.ServersServe || !status.IsServing || deadline.IsOver || poll.IsOver)
            {
                return await reader.AddEtcdAsync(status, cancel);
            }
        }
    }

    /// <summary>Makes the running supervisor start one HSM, and waits only for that HSM.</summary>
    internal async Task<HsmStatus> StartOneAsync(string hsm, CancellationToken cancel)
    {
        await new SupervisorControl(layout, _time).ReloadAsync(cancel);
        return (await WaitForHsmsAsync(new StatusReader(layout, _time), hsm, cancel)).Hsms.Single();
    }

    // Waits up to MaxWait until the HSM `only` has started, or all HSMs if `only` is null.
    // It stops waiting for an HSM that keeps failing. For a single HSM, it does so only with GivesUp.
    // It skips a cluster that is paused while its records are copied to a new etcd.
    private async Task<DeploymentStatus> WaitForHsmsAsync(StatusReader reader, string? only, CancellationToken cancel)
    {
        var startsBefore = new Dictionary<string, int>();
        var pausedCluster = MachineList.Find(layout) is { Member.Transfer: not null } list ? list.Cluster.Cluster : null;
        for (var poll = new PollTimer(MaxWait, _time); ; await poll.PauseAsync(cancel))
        {
            var status = await reader.ReadHsmsAsync(only, cancel);
            foreach (var hsm in status.Hsms)
            {
                startsBefore.TryAdd(hsm.Hsm, hsm.Starts);
            }

            if (status.Hsms.All(NeedsNoMoreWaiting) || poll.IsOver)
            {
                return status;
            }
        }

        bool NeedsNoMoreWaiting(HsmStatus hsm)
        {
            var hasStarted = hsm.State is not (HsmRunState.Down or HsmRunState.Starting);
            var keepsFailing = hsm.Starts - startsBefore[hsm.Hsm] >= HopelessStarts;
            var isGivenUp = keepsFailing && (only is null || GivesUp);
            return hasStarted || hsm.Cluster == pausedCluster || isGivenUp;
        }
    }

    // The HSMs must start even if the endpoint's files can't be read. The status names these files.
    private void TryWriteEnvironment()
    {
        try
        {
            EndpointEnvironment.Write(layout);
        }
        catch (Exception broken) when (broken is RefusalException or IdentityException or IOException or UnauthorizedAccessException) { }
    }
}
