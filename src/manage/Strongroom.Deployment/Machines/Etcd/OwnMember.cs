using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Store;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Deployment.Machines.Etcd;

/// <summary>Creates, starts and stops this machine's member of etcd. Each step can be repeated.</summary>
internal sealed class OwnMember(Layout layout, MachineList list, TimeProvider time)
{
    private static readonly TimeSpan StartWithin = TimeSpan.FromSeconds(60);

    private readonly SupervisorControl _supervisor = new(layout, time);

    public static string PeersOf(ManagedMember member) => $"{member.Name}={MemberProgram.PeerUrl(member.Address)}";

    /// <summary>Runs a one-member etcd, without the supervisor, until <paramref name="use"/> returns.</summary>
    /// <remarks>If the member has no data, it creates a new etcd.</remarks>
    public Task RunAloneAsync(ManagedMember member, Func<Task> use, CancellationToken cancel)
    {
        var program = MemberProgram.Of(list.Files, member with { Peers = PeersOf(member) }, isNew: true);
        return RunAloneAsync(program, MemberProgram.ClientAddress(member.Address), use, cancel);
    }

    /// <summary>Runs an etcd at <paramref name="address"/> (HOST:PORT) until <paramref name="use"/> ends.</summary>
    public async Task RunAloneAsync(ChildProgram program, string address, Func<Task> use, CancellationToken cancel)
    {
        using var stop = new CancellationTokenSource();
        var process = new SupervisedProcess(EtcdUser.WithRightUserInCommand(layout, program), time, NullLogger.Instance);
        var processTask = process.RunAsync(stop.Token);
        try
        {
            using var etcd = MemberView.Connect(list.Files);
            await AwaitLeaderAsync(etcd, address, program.LogFile, isHopeless: () => process.Report.Starts > 3, cancel);
            await use();
        }
        finally
        {
            await stop.CancelAsync();
            await processTask;
        }
    }

    /// <summary>Removes this machine's etcd member, and adds it again as an empty learner.</summary>
    /// <remarks>The other members must already trust this machine.</remarks>
    /// <param name="keepsData">Whether to set the old data aside, because it may differ from the majority's.</param>
    /// <exception cref="StoreAwayException">etcd refuses that now, for example because it has another learner.</exception>
    public async Task JoinAsync(IEtcdAdministrator etcd, Machine own, Machine[] machines, CancellationToken cancel, bool keepsData = false)
    {
        var view = await MemberView.ReadAsync(etcd, machines, cancel);
        await view.RemoveAsync(etcd, own, machines, cancel);
        SetPeers(peers: null); // The supervisor runs no member without peers.
        await _supervisor.AwaitRemovedAsync([MemberProgram.Name], cancel);
        if (keepsData)
        {
            list.Data.SetAside(time.GetUtcNow());
        }

        list.Files.DeleteData(except: null);
        view = await MemberView.ReadAsync(etcd, machines, cancel);
        await etcd.AddLearnerAsync(view.RequireVoter(), own.PeerUrl, cancel);
        view = await MemberView.ReadAsync(etcd, machines, cancel);
        view.RequireVoter();
        list.Files.SaveLoadedTrustHash(list.Files.ReadTrusted());
        list.Files.SetLearnerMarker(isLearner: true);
        string NameOf(string peerUrl, string listedName) => peerUrl == own.PeerUrl ? own.Name : listedName;
        var peers = view.Listed.Select(member => $"{NameOf(member.PeerUrl, member.Name)}={member.PeerUrl}");
        SetPeers(string.Join(',', peers));
        await StartAsync(cancel);
    }

    /// <summary>Makes the supervisor start the member, unless it runs.</summary>
    public Task StartAsync(CancellationToken cancel) => _supervisor.ReloadAsync(cancel);

    /// <summary>Makes the member read the trusted certificates again. That also ends the connections of removed machines.</summary>
    public async Task RestartAsync(IEtcdAdministrator etcd, CancellationToken cancel)
    {
        var trusted = list.Files.ReadTrusted();
        var program = MemberProgram.Of(list.Files, list.Member, isNew: false);
        await new LeftProcesses(layout, time).StopAsync(program).WaitAsync(cancel);

        // The supervisor starts the member again. Any later start reads the certificates, so they count as loaded now.
        list.Files.SaveLoadedTrustHash(trusted);
        await AwaitLeaderAsync(etcd, list.EtcdAddress, list.Files.Log, isHopeless: () => false, cancel);
    }

    private void SetPeers(string? peers) => list.ChangeMember(member => member with { Peers = peers });

    private async Task AwaitLeaderAsync(IEtcdAdministrator etcd, string address, string log, Func<bool> isHopeless, CancellationToken cancel)
    {
        var poll = new PollTimer(StartWithin, time);
        while (await etcd.FindStatusAsync(address, cancel) is not { Leader: not 0 })
        {
            if (poll.IsOver || isHopeless())
            {
                throw new RefusalException($"This machine's member of etcd does not start. The end of {log}:\n{string.Join('\n', LogTail.Read(log, 3))}");
            }

            await poll.PauseAsync(cancel);
        }
    }
}
