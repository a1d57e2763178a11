using System.Net;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Hsms.Restarting;

/// <summary>Restarts one HSM. People do this for one HSM after another, so it leaves no HSM sealed, and stops no HSM that the cluster needs.</summary>
/// <param name="showStatus">Receives the deployment's status after the restart.</param>
public sealed class HsmRestart(Layout layout, IHsmCommands commands, IProgress<ProgressReport> progress, TimeProvider time, Action<DeploymentStatus> showStatus)
{
    // If the service has the passphrase, it unseals the HSM within a second.
    private static readonly TimeSpan ServiceUnsealsWithin = TimeSpan.FromSeconds(4);

    private readonly HsmHandOver _handOver = new(layout, time);

    /// <summary>False to refuse a restart after which a person would have to unseal the HSM.</summary>
    internal bool MaySeal { get; init; } = true;

    /// <returns>Whether the HSM runs again.</returns>
    public async Task<bool> RunAsync(string? clusterId, string hsmId, CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(clusterId);
        var id = HsmId.Parse(hsmId);

        // Only one restart runs at a time. Otherwise two commands could each find that the other's HSM serves, and then stop both.
        using var heldLock = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        var hsm = RequireHsm(clusters.Hsms(cluster), cluster, id.Value, OwnCommand.In(layout, "hsm list"));
        await OwnService.RequireAsync(layout, time, cancel);
        var hsmStatus = await ReadStatusAsync(hsm, cancel);
        await RequireSafeToStopAsync(cluster, hsm, hsmStatus, cancel);
        if (await new SupervisorControl(layout, time).TakeOverAsync(cancel) is { } otherVersion)
        {
            throw otherVersion;
        }

        return await RestartAndUnsealAsync(cluster, hsm, hsmStatus.IsSilent, cancel);
    }

    /// <summary>Refuses if an HSM would not serve again after <see cref="RestartAsync"/>.</summary>
    internal async Task RequireRestartableAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var hsmStatus = await ReadStatusAsync(hsm, cancel);
        var needsPerson = RootsOfTrust.NeedsPerson(hsmStatus.RootOfTrust) || hsmStatus.Report.IsTpmUnused == true;
        var obstacle = await _handOver.FindObstacleAsync(hsm, cancel);
        if (obstacle is not null && needsPerson && !MaySeal)
        {
            throw NeedsPersonRefusal(hsm, obstacle);
        }

        await RequireSafeToStopAsync(new ClusterControl(layout).Find(hsm.Cluster), hsm, hsmStatus, cancel);
    }

    /// <summary>Restarts an HSM, and returns when it runs again. The caller must have the deployment's lock.</summary>
    internal async Task RestartAsync(HsmRecord hsm, CancellationToken cancel)
    {
        if (!await RestartAndUnsealAsync(new ClusterControl(layout).Find(hsm.Cluster), hsm, isSilent: false, cancel))
        {
            var hsmStatus = await ReadStatusAsync(hsm, cancel);
            throw new RefusalException(
                $"{hsm.Hsm} is {hsmStatus.State.ToText()} after its restart: {hsmStatus.Cause}",
                NextCommand.For(layout.Root, hsmStatus)
            );
        }
    }

    /// <summary>Moves an HSM to another address of this machine, and updates the configuration of the clients here.</summary>
    /// <returns>False if the HSM does not run again after its restart.</returns>
    public async Task<bool> SetAddressAsync(string? clusterId, string? hsmId, IPAddress address, CancellationToken cancel)
    {
        using var heldLock = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(clusterId);
        var hsm = RequireHsm(clusters.Hsms(cluster), cluster, hsmId, OwnCommand.In(layout, "hsm list", "--cluster", cluster.Cluster));
        HsmAddress.RequireReachable(cluster, address);
        if (cluster.Member is { } machine && hsm.Address == machine.Address && hsm.Address != address.ToString())
        {
            throw new RefusalException(
                $"{hsm.Hsm} serves at the address of the machine {machine.Name}, so it moves only with it.",
                OwnCommand.In(layout, "machine set-address", address.ToString())
            );
        }

        var addresses = new HsmAddresses(layout);
        var status = await new StatusReader(layout, time).ReadHsmsAsync(cancel);
        var hsmStatus = status.Hsms.Single(other => other.Hsm == hsm.Hsm);
        var isRunning = status.SupervisorPid != 0 || hsmStatus.State != HsmRunState.Down;
        if (isRunning && hsmStatus.Address != address.ToString())
        {
            await RequireSafeToStopAsync(cluster, hsm, hsmStatus, cancel);
        }

        addresses.Set(hsm, address);
        if (!isRunning)
        {
            addresses.RecordAddresses(new Dictionary<string, string> { [hsm.Hsm] = address.ToString() });
            progress.Done($"{hsm.Hsm} will serve at {address}. Nothing runs in {layout.Root} now. To start it:");
            progress.Command(OwnCommand.In(layout, "up"));
            return true;
        }

        if (hsmStatus.State != HsmRunState.Down && hsmStatus.Address == address.ToString())
        {
            addresses.RecordAddresses(new Dictionary<string, string> { [hsm.Hsm] = address.ToString() });
            progress.Done($"{hsm.Hsm} serves at {address} already");
            return true;
        }

        var isBack = await RestartAndUnsealAsync(cluster, hsm, hsmStatus.IsSilent, cancel, () => RestartServersIfNeededAsync(cluster, hsm, cancel));
        if (isBack && !IPAddress.IsLoopback(address))
        {
            var allAddresses = string.Join(' ', (await clusters.DescribeAsync(cluster, cancel)).Hsms.Select(other => other.Address));
            progress.Line("The clients of this machine know the new address. On other machines, configure them:");
            progress.Command($"configure-cli -a {allAddresses}");
            progress.Command($"configure-pkcs11 -a {allAddresses}");
        }

        return isBack;
    }

    private Task<HsmStatus> ReadStatusAsync(HsmRecord hsm, CancellationToken cancel) => new StatusReader(layout, time).ReadHsmAsync(hsm.Hsm, cancel);

    // Restarts the servers after an HSM has moved, if a call would otherwise fail at the old address.
    // This concerns the XKS proxy, and a KMS that has no other HSM.
    private async Task RestartServersIfNeededAsync(DeployedCluster cluster, HsmRecord hsm, CancellationToken cancel)
    {
        var isOnlyHsm = new ClusterControl(layout).Hsms(cluster).Length == 1;
        var isOnlyHsmOfKms = isOnlyHsm && new KmsFiles(layout).Read()?.Cluster == cluster.Cluster;
        if (!DevelopmentMode.IsOn(layout) && (isOnlyHsmOfKms || XksSetup.IsOn(layout)))
        {
            var moved = await new Readiness(layout, time).StartOneAsync(hsm.Hsm, cancel);
            new HsmAddresses(layout).RecordAddresses(new Dictionary<string, string> { [hsm.Hsm] = moved.Address });
            await new SupervisorControl(layout, time).RestartAsync(ServersProgram.Name, cancel);
        }
    }

    /// <summary>Restarts an HSM, and shows the status. If the HSM can't hand its root key over, a person unseals it.</summary>
    private async Task<bool> RestartAndUnsealAsync(
        DeployedCluster cluster,
        HsmRecord hsm,
        bool isSilent,
        CancellationToken cancel,
        Func<Task>? afterStart = null
    )
    {
        var id = hsm.Id;
        var began = time.GetTimestamp();
        progress.Note($"Restarting {id}");

        // Write the shared settings now, because the HSM reads them only at its start. A recent edit may be missing.
        if (!isSilent)
        {
            new SharedSettings(layout).UpdateHsms(cluster.Cluster);
        }

        await RestartProcessAsync(hsm, isSilent, cancel);
        if (afterStart is not null)
        {
            await afterStart();
        }

        // The service may have the passphrase, so give it time to unseal the HSM.
        var status = await new Readiness(layout, time).StartAsync(cancel);
        var poll = new PollTimer(ServiceUnsealsWithin, time);
        while (StateOf(status) == HsmRunState.Sealed && !poll.IsOver)
        {
            status = await new StatusReader(layout, time).ReadAsync(cancel);
            await poll.PauseAsync(cancel);
        }

        if (StateOf(status) == HsmRunState.Sealed)
        {
            progress.Note($"{id} of {cluster.Cluster} is sealed");
            if (await RestoredElsewhere.AwaitAsync(layout, [id], progress, cancel) is [var doubt, ..])
            {
                throw new RefusalException($"{id} stays sealed: {doubt.Text}. To unseal it after a confirmation:", OwnCommand.In(layout, "unseal"));
            }

            // The service may have unsealed the HSM while a person was typing.
            var isOpen = await commands.RunAsync(["unseal", "--state", layout.Hsm(id)], takesPassphrase: true, cancel);
            if (!isOpen && StateOf(await new StatusReader(layout, time).ReadAsync(cancel)) == HsmRunState.Sealed)
            {
                throw new RefusalException(
                    $"{id} is sealed; the line above says why. Don't restart another HSM before this one serves.",
                    OwnCommand.In(layout, "unseal")
                );
            }

            status = await new Readiness(layout, time).StartAsync(cancel);
        }

        var isBack = StateOf(status) is not (HsmRunState.Down or HsmRunState.Failed or HsmRunState.Sealed or HsmRunState.Unaccepted);
        if (isBack)
        {
            new SharedSettings(layout).UpdateHsms(cluster.Cluster);
            progress.Step(status.IsServing ? "every HSM serves" : $"{id} is restarted", time.GetElapsedTime(began));
        }

        showStatus(status);
        return isBack;

        HsmRunState StateOf(DeploymentStatus current) => current.Hsms.First(other => other.Hsm == id.Value).State;
    }

    // Lets the HSM restart itself and keep its root key. If it can't, the supervisor restarts it, which may seal it.
    private async Task RestartProcessAsync(HsmRecord hsm, bool isSilent, CancellationToken cancel)
    {
        var obstacle = isSilent ? "it does not answer" : await _handOver.TryRestartAsync(hsm, cancel);
        if (obstacle is null)
        {
            return;
        }

        if (RootsOfTrust.NeedsPerson(hsm.RootOfTrust))
        {
            if (!MaySeal)
            {
                throw NeedsPersonRefusal(hsm, obstacle);
            }

            progress.Note($"The restart seals {hsm.Id}, because {obstacle}.");
        }

        await new SupervisorControl(layout, time).RestartAsync(hsm.Id.Value, isSilent, cancel);
    }

    /// <summary>
    /// Refuses to restart an HSM that applications need. While the HSM restarts, another one has to serve. The only HSM of a cluster may
    /// restart, unless it would stay sealed afterwards. No HSM restarts if its FIPS provider does not load, or its external key fails.
    /// </summary>
    private async Task RequireSafeToStopAsync(DeployedCluster cluster, HsmRecord hsm, HsmStatus status, CancellationToken cancel)
    {
        // The new program would wait for the other old HSMs, or migrate the store before anybody has made a backup.
        if (status.Cause == OldestVersion.Cause)
        {
            throw new RefusalException($"{hsm.Hsm} is not restarted, because {OldestVersion.Cause}.");
        }

        if (await FipsTrial.FindObstacleAsync(layout, status, cancel) is { } obstacle)
        {
            throw new RefusalException($"{hsm.Hsm} is not restarted, because it would not start again: {obstacle}.", FipsTrial.HowToRepair(layout));
        }

        // A busy HSM that serves can be reported as down.
        var mayServe = status.State is not (HsmRunState.Sealed or HsmRunState.Failed);
        if (mayServe && await ExternalKeyTrial.FindFaultAsync(layout, status, cancel) is { } fault)
        {
            throw new RefusalException($"{hsm.Hsm} is not restarted, because it might stay sealed: {fault}.", ExternalKeyTrial.HowToRepair(layout, status));
        }

        if (status.IsSilent && await MayRestartEvenIfServingAsync(cluster, hsm, cancel))
        {
            return;
        }

        bool IsOtherServing(HsmDescription other) => other.Hsm != hsm.Hsm && other.State == CloudHsmState.Active;

        // First ask without waiting for silent HSMs. After a long wait, the other HSMs' answers would be outdated.
        if ((await new ClusterControl(layout).DescribeAsync(cluster, cancel)).Hsms.Any(IsOtherServing))
        {
            return;
        }

        var members = (await new ClusterControl(layout) { Liveness = new(time) }.DescribeAsync(cluster, cancel)).Hsms;
        var isServing = members.FirstOrDefault(other => other.Hsm == hsm.Hsm) is { State: CloudHsmState.Active };
        if (!isServing || members.Any(IsOtherServing))
        {
            return;
        }

        if (members.Length > 1)
        {
            throw new RefusalException($"No other HSM of {cluster.Cluster} serves, so {hsm.Hsm} is not restarted.", OwnCommand.In(layout, "status"));
        }

        if (WouldStaySealed(hsm) && await _handOver.FindObstacleAsync(hsm, cancel) is not null)
        {
            var secret = RootsOfTrust.HasPassphrase(hsm.RootOfTrust) ? "passphrase" : "shares";
            throw new RefusalException(
                $"{hsm.Hsm} needs its {secret} after the restart, and nobody can type it here, so it is not restarted.",
                $"Run the command in a terminal, or give it the {secret} on standard input."
            );
        }
    }

    // Whether a silent HSM may restart, even if it is only busy. It may if another HSM serves. The cluster's only HSM
    // may if it can be unsealed. The silent HSM is not asked, because it takes a minute to tell hung from busy.
    private async Task<bool> MayRestartEvenIfServingAsync(DeployedCluster cluster, HsmRecord hsm, CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var othersHere = clusters.Hsms(cluster).Where(other => other.Hsm != hsm.Hsm).ToArray();
        var answers = await Task.WhenAll(othersHere.Select(other => new StatusReader(layout, time).ReadHsmsAsync(other.Hsm, cancel)));
        if (answers.SelectMany(status => status.Hsms).Any(other => other.State == HsmRunState.Active))
        {
            return true;
        }

        var elsewhere = await clusters.DescribeRemoteHsmsAsync(cluster, cancel);
        if (elsewhere.Any(other => other.State == CloudHsmState.Active))
        {
            return true;
        }

        var isOnlyHsm = othersHere.Length == 0 && elsewhere.Length == 0;
        return isOnlyHsm && !WouldStaySealed(hsm);
    }

    private static RefusalException NeedsPersonRefusal(HsmRecord hsm, string obstacle) =>
        new($"{hsm.Hsm} needs its passphrase or shares after a restart, because {obstacle}.", Problem.NeedsPerson, hsm.Hsm);

    private bool WouldStaySealed(HsmRecord hsm) => RootsOfTrust.NeedsPerson(hsm.RootOfTrust) && commands.Source == SecretSource.None;

    // Returns the HSM with this id. If the id is null, the cluster must have exactly one HSM here.
    private static HsmRecord RequireHsm(HsmRecord[] hsms, DeployedCluster cluster, string? id, string listCommand)
    {
        if (id is not null)
        {
            return Array.Find(hsms, hsm => hsm.Hsm == HsmId.Parse(id).Value)
                ?? throw new RefusalException($"{cluster.Cluster} has no HSM {id} on this machine.", listCommand);
        }

        if (hsms.Length != 1)
        {
            throw new RefusalException($"{cluster.Cluster} has {hsms.Length} HSMs on this machine. Name one after the command.", listCommand);
        }

        return hsms[0];
    }
}
