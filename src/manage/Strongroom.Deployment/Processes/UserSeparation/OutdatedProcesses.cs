using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Deployment.Processes.UserSeparation;

/// <summary>Finds and restarts DIR's processes that run replaced code, except HSMs, which can't be inspected.</summary>
public sealed class OutdatedProcesses(Layout layout, TimeProvider time)
{
    public async Task<OutdatedProcess[]> FindAsync(CancellationToken cancel)
    {
        var children = FindOutdatedChildrenAsync(cancel);
        var inUnits = FindOutdatedInUnitsAsync(cancel);
        OutdatedProcess[] supervisors = PidFile.FindSupervisorPid(layout) is { } supervisor ? [new("supervisor", ReplacedCode.Of(supervisor))] : [];
        return [.. supervisors.Where(process => process.Files is not []), .. await children, .. await inUnits];
    }

    private bool RunsEtcd(string unit) => unit == LauncherUnit.OfEtcd(layout).NameIn(layout);

    /// <summary>Asks the launchers, because only a process's own user can inspect it.</summary>
    private async Task<OutdatedProcess[]> FindOutdatedInUnitsAsync(CancellationToken cancel)
    {
        LauncherUnit[] units = ServiceUnit.FindInstalled(layout) is null ? [] : [LauncherUnit.OfServers(layout), LauncherUnit.OfEtcd(layout)];
        var answers = await Task.WhenAll(units.Select(unit => LaunchedProgram.FindOutdatedAsync(unit, cancel)));
        var byUnit = units.Zip(answers, (unit, processes) => processes.Select(process => process with { Unit = unit.NameIn(layout) }));
        return [.. byUnit.SelectMany(processes => processes)];
    }

    /// <summary>Restarts the outdated processes. Skips etcd if its cluster would lose the majority.</summary>
    /// <param name="alsoCurrentServers">Restarts the supervisor and the servers even if they are up to date.</param>
    public async Task RestartAsync(CancellationToken cancel, bool alsoCurrentServers = false)
    {
        var supervisor = new SupervisorControl(layout, time);
        var outdated = await FindAsync(cancel);
        if (alsoCurrentServers || outdated.Any(RestartsWithSupervisor))
        {
            // This also renews an outdated launcher of the servers, which exits when the servers stop.
            await supervisor.RenewAsync(cancel);
        }

        if (outdated is [])
        {
            return;
        }

        // A new supervisor restarts the servers, but adopts the running etcd. Wait until it has found the processes.
        await supervisor.StartAsync(cancel);
        await AwaitSupervisorAsync(cancel);
        await RestartChildrenAsync(supervisor, cancel);

        bool RestartsWithSupervisor(OutdatedProcess process) => !BelongsToEtcd(process) || process.Name == LauncherUnit.PortPart;
    }

    /// <summary>Whether this machine's member of etcd must restart, but can't now.</summary>
    public async Task<bool> MustEtcdWaitAsync(CancellationToken cancel) => (await FindAsync(cancel)).Any(BelongsToEtcd) && await IsMemberNeededAsync(cancel);

    /// <summary>Whether a restart of this machine's member must wait, because etcd would lose its majority. Always
    /// false with fewer than three machines, because such a cluster never has a spare member.</summary>
    public async Task<bool> IsMemberNeededAsync(CancellationToken cancel)
    {
        if (MachineList.Find(layout) is not { Own: { } own } list)
        {
            return false;
        }

        using var etcd = MemberView.Connect(list.Files);
        var view = await MemberView.ReadAsync(etcd, list.Known, cancel);
        return (view.Voters >= 3 || list.HasThreeMachines) && view.Spare == 0 && view.IsVoting(own);
    }

    private bool BelongsToEtcd(OutdatedProcess process) =>
        process.Unit is { } unit ? RunsEtcd(unit) : process.Name.StartsWith(MemberProgram.Name, StringComparison.Ordinal);

    private async Task RestartChildrenAsync(SupervisorControl supervisor, CancellationToken cancel)
    {
        // Root can restart a whole unit. Otherwise its launcher must end by itself.
        var outdatedUnits = (await FindOutdatedInUnitsAsync(cancel)).Select(process => process.Unit!).Distinct();
        foreach (var unit in outdatedUnits.Where(_ => RootCaller.IsWaiting))
        {
            var isEtcd = RunsEtcd(unit);
            if (!isEtcd || !await IsMemberNeededAsync(cancel))
            {
                var request = isEtcd ? RootRequest.RestartEtcd : RootRequest.RestartServers;
                await RestartAsync(unit, isEtcd, () => RootCaller.AskAsync(request, cancel), cancel);
            }
        }

        // Restarting etcd also renews an outdated launcher, which exits when etcd stops.
        var isEtcdOutdated = MachineList.Find(layout) is not null && (await FindOutdatedInUnitsAsync(cancel)).Any(BelongsToEtcd);
        string[] memberInUnit = isEtcdOutdated ? [MemberProgram.Name] : [];
        var outdatedChildren = (await FindOutdatedChildrenAsync(cancel)).Select(child => child.Name);
        foreach (var name in outdatedChildren.Union(memberInUnit))
        {
            var isMember = name == MemberProgram.Name;
            if (!isMember || !await IsMemberNeededAsync(cancel))
            {
                await RestartAsync(name, isMember, () => supervisor.RestartAsync(name, cancel), cancel);
                await AwaitOwnEtcdAsync(name, cancel);
            }
        }
    }

    // Waits until a restarted member of quickstart's etcd votes again. All three members run on this machine.
    internal async Task AwaitOwnEtcdAsync(string name, CancellationToken cancel)
    {
        foreach (var etcd in OwnEtcd.Of(layout, DeploymentFile.Read(layout), time))
        {
            if (etcd.Members.FirstOrDefault(member => member.Name == name) is { } restarted)
            {
                await etcd.WaitForMemberAsync(restarted, cancel);
            }
        }
    }

    // Runs restart. For etcd, it first hands over the leadership, and afterwards waits until the member has caught up.
    // Only then can the next machine restart safely.
    internal async Task RestartAsync(string name, bool isEtcd, Func<Task> restart, CancellationToken cancel)
    {
        if (!isEtcd || MachineList.Find(layout) is not { Own: { } own } list)
        {
            await restart();
            return;
        }

        using var etcd = MemberView.Connect(list.Files);
        var before = await MemberView.ReadAsync(etcd, list.Known, cancel);
        await before.HandOverLeadAsync(etcd, own, cancel);
        await restart();
        var poll = new PollTimer(TimeSpan.FromMinutes(2), time);
        if (before.HasCaughtUp(own) && !await poll.WaitUntilAsync(HasCaughtUpAsync, cancel))
        {
            throw new RefusalException($"{name} does not follow the other members after its restart. See {list.Files.Log}");
        }

        async Task<bool> HasCaughtUpAsync() => (await MemberView.ReadAsync(etcd, list.Known, cancel)).HasCaughtUp(own);
    }

    /// <summary>Waits until a new supervisor has found or started its children.</summary>
    internal Task AwaitSupervisorAsync(CancellationToken cancel) =>
        new PollTimer(SupervisedProcess.StopWithin, time).WaitUntilAsync(async () => !await IsSupervisorSearchingAsync(cancel), cancel);

    private async Task<bool> IsSupervisorSearchingAsync(CancellationToken cancel) =>
        (await ListChildrenAsync(cancel)).Any(child => child is { Pid: 0, Cause: "" }); // neither running nor ended

    private async Task<OutdatedProcess[]> FindOutdatedChildrenAsync(CancellationToken cancel)
    {
        var hsms = DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Hsm).ToHashSet();
        var outdated =
            from child in await ListChildrenAsync(cancel)
            where child.Pid != 0 && !hsms.Contains(child.Name)
            let files = ReplacedCode.Of(child.Pid)
            where files is not []
            select new OutdatedProcess(child.Name, files);
        return [.. outdated];
    }

    private async Task<ChildReport[]> ListChildrenAsync(CancellationToken cancel) =>
        await SupervisorSocket.AskAsync(layout, SupervisorVerb.Report, cancel) ?? [];
}
