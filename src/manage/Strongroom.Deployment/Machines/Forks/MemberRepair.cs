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

    private readonly IEtcdAdministrator _etcd = MemberView.Connect(list.Files);
    private readonly SupervisorControl _supervisor = new(layout, time);
    private MemberProgress _progress = new(time);

    // The last time at which this machine may have read from its own unfit member, or from no member.
    private long _lastDoubt = time.GetTimestamp();

    // The last time at which a majority served.
    private long _lastMajority = time.GetTimestamp();

    public ManagedMember Member => list.Member;

    /// <summary>Suspends the member if it is unfit or damaged, or continues the repair of a suspended one.</summary>
    public async Task StepAsync(CancellationToken cancel)
    {
        var machines = list.Known;
        var view = await MemberView.ReadAsync(_etcd, machines, cancel);
        var isAnswering = view.Answers.ContainsKey(Member.Name);
        var hasMajority = view.Voter is not null;
        if (hasMajority)
        {
            _lastMajority = time.GetTimestamp();
        }

        if (!hasMajority || (!isAnswering && !list.Data.IsSuspended))
        {
            _lastDoubt = time.GetTimestamp();
        }

        var voters = hasMajority ? view.Voters : machines.Length;
        var isCrashing = !isAnswering && await IsCrashingAsync(cancel);
        var isUnfit = _progress.IsUnfit(view, Member.Name, voters, isCrashing);

        var damagedId = await FindOwnDamagedIdAsync(view, machines, cancel);
        if (list.Data.IsSuspended)
        {
            await ContinueRepairAsync(view, damagedId, cancel);
        }
        else if ((isUnfit || damagedId is not null) && CanSuspend())
        {
            log.MachineStep("this machine's member of etcd does not follow the others, so it is suspended");
            list.Data.Suspend();
            await _supervisor.AwaitRemovedAsync([MemberProgram.Name], cancel);
            _lastMajority = time.GetTimestamp();
            _lastDoubt = _lastMajority;
        }
        else if (list.Data.HasCopyAtStart && await HasAllSeenCommitsAsync(TrustedAfter + view.CopyTime, cancel))
        {
            list.Data.DeleteCopyAtStart();
        }
    }

    public void Dispose() => _etcd.Dispose();

    private bool CanSuspend() =>
        list.Files.CanStart(Member.Store)
        && list.Data.HasDatabase
        && !DiskRoom.IsFull(list.Files.Folder)
        && !new MemberUpgrade(list.Files, Member.Store).IsRefused;

    // Returns the local member's id if it is the only damaged member, and the others are a majority. Otherwise null.
    private async Task<ulong?> FindOwnDamagedIdAsync(MemberView view, Machine[] machines, CancellationToken cancel)
    {
        var others = machines.Where(machine => machine.Name != Member.Name && view.IsVoting(machine)).ToArray();
        var areOthersMajority = others.Length > view.Voters / 2;
        if (!view.Answers.Values.Any(member => member.KnowsDamage) || !areOthersMajority)
        {
            return null;
        }

        var ownId = machines.Where(list.IsOwn).Select(view.Find).FirstOrDefault()?.Id;
        var alarms = await _etcd.ListAlarmsAsync(others[0].EtcdAddress, cancel);
        var damaged = alarms.Where(alarm => !alarm.IsOfQuota).ToArray();
        return damaged.Length == 1 && damaged[0].Member == ownId ? ownId : null;
    }

    // Sets the suspended member's data aside, as soon as the majority is known to have all its commits.
    // If that stays unknown for too long, it starts the member again with its old data.
    private async Task ContinueRepairAsync(MemberView view, ulong? damagedId, CancellationToken cancel)
    {
        await _supervisor.AwaitRemovedAsync([MemberProgram.Name], cancel);
        if (damagedId is { } memberId)
        {
            log.MachineStep("the damaged member of etcd has stopped, so the others may serve again");
            await _etcd.EndAlarmAsync(view.RequireVoter(), memberId, isOfQuota: false, cancel);
            _lastDoubt = time.GetTimestamp();
        }

        if (await HasAllSeenCommitsAsync(CheckedAfter, cancel))
        {
            var oldData = list.Data.SetAside(time.GetUtcNow());
            log.MachineStep($"the majority's store contains this machine's anchors, so the member's old data is now in {oldData}");
            return;
        }

        var isLate = time.GetElapsedTime(_lastMajority) > ResumeAfter || time.GetElapsedTime(_lastDoubt) > RetryAfter;
        if (isLate && ForkReport.FindOpen(list) is null)
        {
            log.MachineStep("this machine's member of etcd can't be repaired now, so it starts again with its data");
            _lastDoubt = time.GetTimestamp();
            _progress = new(time);
            list.Data.Resume();
            await _supervisor.ReloadAsync(cancel);
        }
    }

    // Whether the majority's store has every commit that this machine has seen.
    // list.TryRead succeeds only if a local HSM has checked that store.
    private async Task<bool> HasAllSeenCommitsAsync(TimeSpan timeWithoutDoubt, CancellationToken cancel) =>
        time.GetElapsedTime(_lastDoubt) >= timeWithoutDoubt
        && list.TryRead() is not null
        && ForkSides.AreSettled(list, await ForkFacts.ReadAsync(layout, list.Cluster, cancel));

    private async Task<bool> IsCrashingAsync(CancellationToken cancel)
    {
        var children = await SupervisorSocket.AskAsync(layout, SupervisorVerb.Report, cancel) ?? [];
        return children.Any(child => child is { Name: MemberProgram.Name, State: ChildState.Waiting, Starts: > 0 });
    }
}
