using System.Net;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Store;

namespace Strongroom.Deployment.Machines.Moving;

/// <summary>Moves this machine's member of etcd to another address. Each step can be repeated.</summary>
internal sealed class MemberMove(Layout layout, NextIdentity next, IPAddress address, TimeProvider time)
{
    private static readonly TimeSpan RetryFor = TimeSpan.FromMinutes(1);

    private readonly SupervisorControl _supervisor = new(layout, time);

    private MachineList List => MachineList.Require(layout);

    /// <summary>Removes the member while the others still trust it. <see cref="EtcdMemberKeeper"/> later adds it again, as a learner at the new address.</summary>
    public async Task LeaveAsync(CancellationToken cancel)
    {
        next.BeginUse();
        var machines = List.Known;
        using var etcd = MemberView.Connect(List.Files);
        await RetryChangeAsync(RemoveAsync, cancel);
        await StopMemberAsync(cancel);

        async Task RemoveAsync()
        {
            var view = await MemberView.ReadAsync(etcd, machines, cancel);
            await view.RemoveAsync(etcd, machines.Single(List.IsOwn), machines, cancel);
        }
    }

    /// <summary>Deletes the local etcd member's data, and installs its new certificate and address.</summary>
    /// <remarks>First call <see cref="LeaveAsync"/>, and commit the new identity to the list of machines.</remarks>
    public async Task SwitchAsync(CancellationToken cancel)
    {
        await StopMemberAsync(cancel);

        // This loses nothing. The HSM has since committed to the other members, so they have all that it has seen.
        List.Files.DeleteData(except: null);
        InstallNextIdentity();
    }

    /// <summary>Moves the only member of an etcd. It keeps its data, and gets a new peer URL.</summary>
    public async Task MoveSoleAsync(CancellationToken cancel)
    {
        next.BeginUse();
        await StopMemberAsync(cancel);
        InstallNextIdentity();
        List.Files.SaveLoadedTrustHash(List.Files.ReadTrusted());
        List.ChangeMember(member => member with { Peers = OwnMember.PeersOf(member) });
        await _supervisor.ReloadAsync(cancel);

        using var etcd = MemberView.Connect(List.Files);
        var own = List.Known.Single(List.IsOwn);
        await RetryChangeAsync(ChangePeerUrlAsync, cancel);
        foreach (var hsm in new ClusterControl(layout).Hsms(List.Cluster))
        {
            new HsmClusterFiles(layout, hsm.Id).ForgetEtcdMembers();
        }

        async Task ChangePeerUrlAsync()
        {
            var members = await etcd.ListAsync(own.EtcdAddress, cancel);
            await etcd.MoveAsync(own.EtcdAddress, members.Single().Id, own.PeerUrl, cancel);
        }
    }

    private Task StopMemberAsync(CancellationToken cancel)
    {
        List.ChangeMember(member => member with { Peers = null }); // The supervisor stops a member without peers.
        return _supervisor.AwaitRemovedAsync([MemberProgram.Name], cancel);
    }

    private void InstallNextIdentity()
    {
        next.Install();
        Machine Move(Machine own) => own with { Address = address.ToString(), Certificate = next.Certificate };
        List.SaveAndTrust([.. List.Known.Select(machine => List.IsOwn(machine) ? Move(machine) : machine)]);
        List.ChangeMember(member => member with { Address = address.ToString() });
    }

    // etcd refuses changes of its members for some seconds after one has started.
    private async Task RetryChangeAsync(Func<Task> change, CancellationToken cancel)
    {
        for (var poll = new PollTimer(RetryFor, time) { Interval = TimeSpan.FromSeconds(1) }; ; await poll.PauseAsync(cancel))
        {
            try
            {
                await change();
                return;
            }
            catch (StoreAwayException failed) when (poll.IsOver)
            {
                throw new RefusalException($"etcd has not changed its members: {failed.Message}", "Repeat the command when all other machines serve.", failed);
            }
            catch (StoreAwayException)
            {
                // The next attempt follows.
            }
        }
    }
}
