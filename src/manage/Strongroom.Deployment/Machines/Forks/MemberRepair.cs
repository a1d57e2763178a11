using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>
/// Repairs this machine's member of etcd if its database is old or damaged. The member is suspended first, so that the HSM and the KMS read the majority's
/// store. Only if that contains their anchors is the data moved aside. <see cref="EtcdMemberKeeper"/> then lets the member copy the store again.
/// </summary>
internal sealed class MemberRepair(Layout layout, MachineList list, TimeProvider time, ILogger log) : IDisposable
{
    // The HSM and the KMS need this time to leave a suspended member.
    private static readonly TimeSpan CheckedAfter = TimeSpan.FromSeconds(5);

    // Without a majority, even a doubtful vote is better than none. The anchors still refuse a wrong history.
    private static readonly TimeSpan ResumeAfter = TimeSpan.FromSeconds(30);

    // A member can also crash for a passing reason, while a sealed HSM holds up the repair.
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(5);

    // Longer than MemberProgress needs to find an unfit member.
    private static readonly TimeSpan TrustedAfter = TimeSpan.FromSeconds(20);

    private readonly EtcdAdministrator _etcd = MemberView.Connect(list.Files);
    private readonly SupervisorControl _supervisor = new(layout, time);
    private MemberProgress _progress = new(time);

    // The last time at which this machine may have read from its own unfit member, or from no member.
    private long _doubted = time.GetTimestamp();

    // The last time at which a majority served.
    private long _served = time.GetTimestamp();

    public ManagedMember Member => list.Member;

    public async Task StepAsync(CancellationToken cancel)
    {
        var machines = list.Known;
        var view = await MemberView.ReadAsync(_etcd, machines, cancel);
        var answers = view.Answers.ContainsKey(Member.Name);
        _served = view.Voter is null ? _served : time.GetTimestamp();
        _doubted = view.Voter is null || !(answers || list.Data.IsSuspended) ? time.GetTimestamp() : _doubted;
        var isUnfit = _progress.IsUnfit(view, Member.Name, view.Voter is null ? machines.Length : view.Voters, !answers && await IsCrashingAsync(cancel));

        var damaged = await FindOwnAlarmAsync(view, machines, cancel);
        if (list.Data.IsSuspended)
        {
            await ContinueAsync(view, damaged, cancel);
        }
        else if (
            (isUnfit || damaged is not null)
            && list.Files.CanStart(Member.Store)
            && list.Data.HasDatabase
            && !DiskRoom.IsFull(list.Files.Folder)
            && !new MemberUpgrade(list.Files, Member.Store).IsRefused
        )
        {
            log.MachineStep("this machine's member of etcd does not follow the others, so it is suspended");
            list.Data.Suspend();
            await _supervisor.DropAsync([MemberProgram.Name], cancel);
            _served = time.GetTimestamp();
            _doubted = _served;
        }
        else if (list.Data.HasCopyAtStart && await ContainsAnchorsAsync(TrustedAfter + view.CopyTime, cancel))
        {
            list.Data.DeleteCopyAtStart();
        }
    }

    public void Dispose() => _etcd.Dispose();

    // Returns this member's id if etcd has found only it damaged, and the others are a majority without it.
    private async Task<ulong?> FindOwnAlarmAsync(MemberView view, Machine[] machines, CancellationToken cancel)
    {
        var others = machines.Where(machine => machine.Name != Member.Name && view.Votes(machine)).ToArray();
        if (!view.Answers.Values.Any(member => member.KnowsDamage) || others.Length <= view.Voters / 2)
        {
            return null;
        }

        var own = machines.Where(machine => machine.Name == Member.Name).Select(view.Find).FirstOrDefault()?.Id;
        return (await _etcd.ListAlarmsAsync(others[0].EtcdAddress, cancel)).Where(alarm => !alarm.IsOfQuota).ToArray() is [var only] && only.Member == own
            ? own
            : null;
    }

    private async Task ContinueAsync(MemberView view, ulong? damaged, CancellationToken cancel)
    {
        await _supervisor.DropAsync([MemberProgram.Name], cancel);
        if (damaged is { } id)
        {
            log.MachineStep("the damaged member of etcd has stopped, so the others may serve again");
            await _etcd.EndAlarmAsync(view.RequireVoter(), id, isOfQuota: false, cancel);
            _doubted = time.GetTimestamp();
        }

        if (await ContainsAnchorsAsync(CheckedAfter, cancel))
        {
            log.MachineStep($"the majority's store contains this machine's anchors, so the member's old data is now in {list.Data.SetAside(time.GetUtcNow())}");
        }
        else if ((time.GetElapsedTime(_served) > ResumeAfter || time.GetElapsedTime(_doubted) > RetryAfter) && ForkReport.FindOpen(list) is null)
        {
            log.MachineStep("this machine's member of etcd can't be repaired now, so it starts again with its data");
            _doubted = time.GetTimestamp();
            _progress = new(time);
            list.Data.Resume();
            await _supervisor.ReloadAsync(cancel);
        }
    }

    // An HSM returns the machines only after it has read and checked the store.
    private async Task<bool> ContainsAnchorsAsync(TimeSpan calm, CancellationToken cancel) =>
        time.GetElapsedTime(_doubted) >= calm
        && list.TryRead() is not null
        && ForkSides.AreSettled(list, await ForkFacts.ReadAsync(layout, list.Cluster, cancel));

    private async Task<bool> IsCrashingAsync(CancellationToken cancel) =>
        (await SupervisorSocket.AskAsync(layout, SupervisorVerb.Report, cancel) ?? []).Any(child =>
            child is { Name: MemberProgram.Name, State: ChildState.Waiting, Starts: > 0 }
        );
}
