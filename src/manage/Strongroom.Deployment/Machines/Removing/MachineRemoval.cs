using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Removing;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Store;
using Strongroom.Wire;

namespace Strongroom.Deployment.Machines.Removing;

/// <summary>Takes another machine out of the cluster, and replaces the keys that it knew. An interrupted removal can be repeated.</summary>
public sealed class MachineRemoval(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    private static readonly TimeSpan StepWithin = TimeSpan.FromMinutes(2);

    private readonly ClusterControl _clusters = new(layout);
    private readonly MachineList _list = MachineList.Require(layout);

    /// <summary>Whether somebody else may control the machine. Then its word that it has destroyed its keys does not count.</summary>
    public bool IsStolen { get; init; }

    /// <summary>Whether to wait for the admins. Otherwise the command fails until they have approved.</summary>
    public bool Waits { get; init; } = true;

    /// <summary>What admins approve.</summary>
    internal static string ActsOf(Machine machine, DeployedCluster cluster) =>
        string.Join(
            '\n',
            [
                $"remove the machine {machine.Name} at {machine.Address}, with the certificate {Convert.ToHexStringLower(MachinePort.PinOf(machine.Certificate))}",
                .. machine.Hsms.Select(hsm => ApprovalActs.WithdrawHsm(hsm, cluster.Cluster)),
                .. machine.KmsServer is { } server ? [ApprovalActs.WithdrawKmsServer(server)] : Array.Empty<string>(),
            ]
        );

    public async Task RunAsync(string name, CancellationToken cancel)
    {
        var machines = _list.Read();
        var machine = Array.Find(machines, one => one.Name == name)
            ?? throw new RefusalException($"The cluster has no machine {name}. It has: {string.Join(", ", machines.Select(one => one.Name))}.");
        if (name == _list.Member.Name)
        {
            throw new RefusalException($"{name} is this machine.", "Run the command on a machine that stays.");
        }

        if (machine.Stage != MachineStage.Leaving)
        {
            await RequireMajorityAsync(machine, cancel);
            var canErase = !IsStolen && await MachinePort.FindStateAsync(machine, cancel) is { Hsm: MachineState.Active };
            Warn(machine, canErase);
            await new PendingRequests(layout, _list.Cluster).AwaitAsync(ActsOf(machine, _list.Cluster), Waits, progress, time, cancel);
            using var turn = await HsmChanges.BeginAsync(layout, progress, time, cancel);
            await RequireMajorityAsync(machine, cancel);
            Begin(machine);
            await WithdrawAsync(machine, canErase, cancel);
        }

        await AwaitRestartsAsync(machine, cancel);
        await new KmsKeyChange(layout, _list.Cluster, progress, time).RunAsync([machine], PendingRequests.Credentials, cancel);

        // The record stays as one of no etcd, so that the machine can't join with an approval from before.
        _list.Keep(_list.Change(machine, one => one with { Store = "removed", Hsms = [], KmsServer = null }));
        await new ManualBackups(layout).TryStoreAsync(_list.Cluster, progress, time, cancel);
        progress.Done($"{name} is removed");
        progress.Line(
            IsStolen
                ? "The thief has the files of that machine. Replace what clients hold, in this order: the endpoints' CA, all access keys, the passwords of applications, Vault tokens, KMIP certificates, and the credentials for backups. If the thief can unseal its HSM, also replace the cluster's TLS key. docs/operate/incidents.md has the commands, under \"An HSM's disk is stolen\"."
                : $"If {name} still exists, run `strongroom cluster delete` and `strongroom stop` there. It can join again with an empty folder. If somebody else may have it, follow \"An HSM's disk is stolen\" in docs/operate/incidents.md."
        );
        progress.Line($"Take {machine.Address} out of the load balancer. `strongroom config haproxy` prints the new configuration.");
    }

    // Checks and marks in one transaction, before any HSM destroys its keys.
    private void Begin(Machine leaving) =>
        _list.Change(all =>
            Array.Find(all, one => one.Name == _list.Member.Name) is { IsBeingRemoved: false, Stage: MachineStage.Member }
                ? all.Select(one => one.Certificate == leaving.Certificate ? one with { IsBeingRemoved = true } : one)
                : throw new RefusalException(
                    $"{_list.Member.Name} is being removed itself, so {leaving.Name} was not removed.",
                    "Run the command on a machine that stays."
                )
        );

    private void Warn(Machine machine, bool canErase)
    {
        if (!canErase)
        {
            progress.Warning(
                $"{machine.Name} can't prove that its keys are destroyed, so all login tickets end. Programs get a new ticket with their next calls. An idle program that loses its connection before that must log in again."
            );
        }

        progress.Warning("The other members of etcd restart in turn, which can delay calls by a few seconds. Temporary AWS credentials end.");
    }

    private async Task RequireMajorityAsync(Machine leaving, CancellationToken cancel)
    {
        var machines = _list.Read();
        await MachinesReader.RequireDiskRoomAsync(machines.Where(machine => machine.Name != leaving.Name), cancel);
        using var etcd = MemberView.Connect(_list.Files);
        var view = await MemberView.ReadAsync(etcd, machines, cancel);
        var staying = machines.Where(machine => machine.Name != leaving.Name && view.Find(machine) is { IsLearner: false }).ToArray();
        if (view.Voter is null || staying.Count(view.Votes) <= staying.Length / 2)
        {
            throw new RefusalException(
                $"Without {leaving.Name}, etcd would have no working majority.",
                view.Voter is not null && staying is []
                    ? "It has the only vote. Join a third machine first."
                    : "Repair or remove the machines that don't answer first. `strongroom status` names them."
            );
        }
    }

    // The HSMs go first. Without them, the machine can't read the list of machines, so it does not add its member again.
    private async Task WithdrawAsync(Machine machine, bool canErase, CancellationToken cancel)
    {
        foreach (var hsm in machine.Hsms.Intersect(await ListHsmsAsync(cancel)))
        {
            await new HsmMembership(layout, time).RemoveRemoteAsync(_list.Cluster, hsm, canErase ? EraseAsync : null, PendingRequests.Credentials, cancel);
            progress.Done($"{hsm} {(canErase ? "has destroyed its keys, and " : "")}is removed; the cluster has a new key");

            async Task<ReadOnlyMemory<byte>> EraseAsync() =>
                await new MachinePort(machine).AskAsync("erase", hsm, MachineJson.Default.String, MachineJson.Default.ByteArray, cancel);
        }

        await new KmsKeyChange(layout, _list.Cluster, progress, time).WithdrawAsync([machine], PendingRequests.Credentials, cancel);
        using var etcd = MemberView.Connect(_list.Files);
        for (var poll = new PollTimer(StepWithin, time); ; await poll.PauseAsync(cancel))
        {
            try
            {
                var machines = _list.Read();
                await (await MemberView.ReadAsync(etcd, machines, cancel)).RemoveAsync(etcd, machine, machines, cancel);
                _list.Change(machine, one => one with { Stage = MachineStage.Leaving });
                return;
            }
            catch (Exception passing) when (passing is StoreAwayException or DeploymentException { Problem: Problem.NotCommitted })
            {
                if (poll.IsOver)
                {
                    throw new RefusalException($"The member of etcd was not removed: {passing.Message}", "Repeat the command.", passing);
                }
            }
        }
    }

    private async Task<string[]> ListHsmsAsync(CancellationToken cancel)
    {
        await using var client = await _clusters.ConnectAsync(_list.Cluster, cancel);
        return [.. (await client.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), cancel)).Hsms.Select(hsm => hsm.Hsm)];
    }

    private async Task AwaitRestartsAsync(Machine removed, CancellationToken cancel)
    {
        for (var poll = new PollTimer(StepWithin, time); ; await Task.Delay(TimeSpan.FromSeconds(0.5), time, cancel))
        {
            var machines = _list.TryRead();
            var members = Array.FindAll(machines ?? _list.Known, machine => machine.Stage == MachineStage.Member);
            var (states, trust) = (
                await Task.WhenAll(members.Select(one => MachinePort.FindStateAsync(one, cancel))),
                MemberFiles.HashOf(MachineList.CertificatesOf(machines ?? []))
            );
            var late = members
                .Where((_, at) => states[at] is not { IsBusy: false, Hsm: MachineState.Active } state || state.Trust != trust)
                .Select(one => one.Name)
                .ToArray();
            if (machines is not null && late is [])
            {
                progress.Done($"etcd has no member on {removed.Name}, and refuses its certificate");
                return;
            }

            if (poll.IsOver)
            {
                throw new RefusalException(
                    $"{removed.Name} is out of the cluster, but its certificate may still work at {string.Join(", ", late)}.",
                    "Start and unseal all machines, or remove those that are lost. Then repeat the command."
                );
            }
        }
    }
}
