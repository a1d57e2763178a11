using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Store;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Deployment.Machines.Etcd;

/// <summary>
/// Makes this machine's member of etcd follow the list of machines. Each machine changes only its own member, so a learner that promotes itself is alive.
/// Machines restart and defragment in the order of their names.
/// </summary>
public sealed class EtcdMemberKeeper(Layout layout, ILogger log) : IDisposable
{
    private const long MinSavedBytes = 100 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ContactEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan MaxJoinTime = TimeSpan.FromMinutes(3);

    private static readonly TimeProvider Time = TimeProvider.System;

    // Only the loop uses the following fields.
    private readonly RepeatFilter _failures = new(log.MemberNotKept);
    private (MachineList List, IEtcdAdministrator Etcd)? _connection;
    private (string Certificate, long Since)? _pendingJoin;
    private long _lastCheck;
    private long _lastContact;
    private bool _isSettled;
    private bool _hasLeader;

    private volatile bool _isBusy;

    /// <inheritdoc cref="MachineState.IsBusy"/>
    public bool IsBusy => _isBusy;

    public async Task RunAsync(CancellationToken stop)
    {
        await Background.RepeatAsync(Interval, Time, TryRunRoundAsync, stop);

        // Hand the lead over. The member still runs, because the supervisor ends it after the servers.
        if (_connection is (var list, var etcd) && list.Own is { } own)
        {
            var view = await MemberView.ReadAsync(etcd, list.Known, CancellationToken.None);
            await view.HandOverLeadAsync(etcd, own, CancellationToken.None);
        }
    }

    public void Dispose() => _connection?.Etcd.Dispose();

    // Defragmenting must free at least MinSavedBytes. Unless the database is near its quota, it must also free half.
    private static bool NeedsDefragmenting(MemberStatus status)
    {
        var unusedBytes = status.Bytes - status.UsedBytes;
        return unusedBytes >= MinSavedBytes && (IsNearQuota(status) || unusedBytes >= status.UsedBytes);
    }

    private static bool IsNearQuota(MemberStatus status) => status.Bytes > MemberProgram.QuotaBytes * 0.9;

    // Proves contact with a majority, by a read that needs one. Returns when the read began, or null if it failed.
    // A member's status proves nothing, because a member can still report a leader that it has lost.
    private static async Task<DateTimeOffset?> ProveContactAsync(MachineList list, IEtcdAdministrator etcd, bool isLearner, CancellationToken cancel)
    {
        var began = Time.GetUtcNow();
        if (isLearner)
        {
            // A learner refuses such reads, so ask the voters.
            return (await MemberView.ReadAsync(etcd, list.Known, cancel)).Voter is null ? null : began;
        }

        try
        {
            await etcd.ListAsync(list.EtcdAddress, cancel);
            return began;
        }
        catch (StoreAwayException)
        {
            return null;
        }
    }

    private async Task TryRunRoundAsync(CancellationToken cancel)
    {
        try
        {
            await KeepAsync(cancel);
            _failures.Reset();
        }
        catch (Exception failed) when (failed is RefusalException or StoreException or IOException or UnauthorizedAccessException)
        {
            _failures.Report(failed.Message);
        }
        finally
        {
            _isBusy = false;
        }
    }

    /// <summary>Updates this machine's record, and takes at most one step to make its member match the list.</summary>
    internal async Task KeepAsync(CancellationToken cancel)
    {
        if (MachineList.Find(layout) is not { } currentList || new NextIdentity(currentList.Files).IsInUse)
        {
            return;
        }

        if (_connection?.List.Member != currentList.Member)
        {
            Dispose();
            _connection = (currentList, MemberView.Connect(currentList.Files));
        }

        var (list, etcd) = _connection!.Value;
        await RecordContactAsync(list, etcd, cancel);
        if (list.TryRead() is not { } machines)
        {
            return;
        }

        machines = await UpdateOwnRecordAsync(list, etcd, machines, cancel);
        if (Array.Find(machines, list.IsOwn) is not { Stage: MachineStage.Member } own)
        {
            return;
        }

        list.SaveAndTrust(machines);
        var areAllMembers = machines.All(machine => machine.Stage == MachineStage.Member);
        var isNothingPending = _isSettled && list.Files.IsTrustLoaded && areAllMembers;
        if (isNothingPending && Time.GetElapsedTime(_lastCheck) < CheckEvery)
        {
            return;
        }

        _isSettled = false;
        _lastCheck = Time.GetTimestamp();

        // Read the list again after etcd's members. Otherwise a newly added member could seem to have no record.
        var view = await MemberView.ReadAsync(etcd, machines, cancel);
        if (list.TryRead() is { } reread && reread.SequenceEqual(machines))
        {
            _isSettled = await new Round(this, list, etcd, view, own, machines).RunAsync(cancel);
        }
    }

    // Updates LastContact while etcd has a leader. One more update after the leader is lost covers the last commits.
    private async Task RecordContactAsync(MachineList list, IEtcdAdministrator etcd, CancellationToken cancel)
    {
        if (Time.GetElapsedTime(_lastContact) < ContactEvery || list.Member is not { Peers: not null, IsRecovering: false })
        {
            return;
        }

        _lastContact = Time.GetTimestamp();
        var hadLeader = _hasLeader;
        var status = await etcd.FindStatusAsync(list.EtcdAddress, cancel);
        _hasLeader = status is { Leader: not 0 };
        var provenAt = _hasLeader ? await ProveContactAsync(list, etcd, status!.IsLearner, cancel) : null;
        if (_hasLeader || hadLeader)
        {
            await new LastContact(layout, list).RecordAsync(provenAt, cancel);
        }

        if (status is { Leader: not 0, Version: { } version })
        {
            new MemberUpgrade(list.Files, list.Member.Store).RecordRunningVersion(version);
        }
    }

    // Writes this machine's HSMs and KMS server into its record if they have changed. Returns the resulting list.
    private async Task<Machine[]> UpdateOwnRecordAsync(MachineList list, IEtcdAdministrator etcd, Machine[] machines, CancellationToken cancel)
    {
        var hsms = DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == list.Cluster.Cluster && layout.HasJoined(hsm.Id)).ToArray();
        var server = new KmsFiles(layout).Read() is { } kms && kms.Cluster == list.Cluster.Cluster ? kms.Server : null;

        // The machine that has created an etcd is its only member, and writes the first record.
        if (machines is [] && hsms is [var first, ..] && await etcd.ListAsync(list.EtcdAddress, cancel) is [_])
        {
            var own = new Machine(list.Member.Name, first.Zone, list.Member.Address, list.Files.ReadCertificate(), list.Member.Store);
            return list.Change(all => all is [] ? [WithLocalState(own)] : all);
        }

        var stored = Array.Find(machines, list.IsOwn);
        if (stored is not { Stage: MachineStage.Member })
        {
            return machines;
        }

        var current = WithLocalState(stored);
        var isUpToDate = current.Hsms.SequenceEqual(stored.Hsms) && current.KmsServer == stored.KmsServer && current.IsSecond == stored.IsSecond;
        try
        {
            return isUpToDate ? machines : list.Change(stored, WithLocalState);
        }
        catch (RefusalException refused) when (refused.Problem == Problem.NotCommitted)
        {
            // The next round tries again. Meanwhile the member must follow the list, or it would still trust a removed machine.
            return machines;
        }

        Machine WithLocalState(Machine machine) =>
            machine with
            {
                Hsms = [.. hsms.Select(hsm => hsm.Hsm)],
                KmsServer = server ?? machine.KmsServer,
                IsSecond = machine.IsSecond && machines.Count(other => other.Stage == MachineStage.Member) < 3,
            };
    }

    private void BeginStep(string step)
    {
        _isBusy = true;
        log.MachineStep(step);
    }

    private OwnMember MemberOf(MachineList list) => new(layout, list, Time);

    // One check of this machine's member. It takes at most one step, such as a restart or a promotion.
    private sealed class Round(EtcdMemberKeeper keeper, MachineList list, IEtcdAdministrator etcd, MemberView view, Machine own, Machine[] machines)
    {
        /// <returns>Whether nothing was left to do.</returns>
        public async Task<bool> RunAsync(CancellationToken cancel)
        {
            if (list.Data.IsSuspended)
            {
                return false;
            }

            var isStartable = list.Member.Peers is not null && list.Files.CanStart(list.Member.Store);
            if (!list.Files.IsTrustLoaded && isStartable)
            {
                await RestartInTurnAsync(cancel);
                return false;
            }

            var voter = view.RequireVoter();

            // The second of only two machines stays a learner. With two voters, the failure of either would stop etcd.
            var mustVote = !own.IsSecond || machines.Count(machine => machine.Stage != MachineStage.Leaving) >= 3;
            var status = view.Answers.GetValueOrDefault(own.Name);
            var listed = view.Find(own);
            var mustGiveUpVote = !mustVote && listed is { IsLearner: false } && view.Voters == 2;
            if (listed is null || !isStartable || mustGiveUpVote)
            {
                keeper.BeginStep("this machine's member of etcd starts again as a learner");
                await keeper.MemberOf(list).JoinAsync(etcd, own, machines, cancel, keepsData: status is null);
                return false;
            }

            // The servers may have been killed after they had prepared the member, but before they told the supervisor.
            if (status is null)
            {
                await keeper.MemberOf(list).StartAsync(cancel);
            }

            if (listed.IsLearner && mustVote)
            {
                if (view.HasCaughtUp(own) && !await IsAnyRestartingAsync(machines, cancel))
                {
                    list.Files.SetLearnerMarker(isLearner: false);
                    await etcd.PromoteAsync(voter, listed.Id, cancel);
                    keeper.BeginStep("this machine's member of etcd votes from now on");
                }

                return false;
            }

            if (status is null)
            {
                return true;
            }

            if (status.IsLeader && !await DoLeaderChoresAsync(voter, cancel))
            {
                return false;
            }

            await DefragmentInTurnAsync(status, cancel);
            return true;
        }

        private async Task RestartInTurnAsync(CancellationToken cancel)
        {
            var earlierInOrder = machines.TakeWhile(machine => machine.Name != own.Name);
            if (!await IsAnyRestartingAsync(earlierInOrder, cancel))
            {
                keeper.BeginStep("the list of machines has changed, so this machine's member of etcd restarts");
                await view.HandOverLeadAsync(etcd, own, cancel);
                await keeper.MemberOf(list).RestartAsync(etcd, cancel);
            }
        }

        // Whether another machine is busy, or must still restart its member to load the certificates. A sealed machine
        // counts only if it is busy.
        private async Task<bool> IsAnyRestartingAsync(IEnumerable<Machine> among, CancellationToken cancel)
        {
            var wantedTrust = MemberFiles.HashOf(MachineList.CertificatesOf(machines));
            var others = among.Where(machine => machine.Name != own.Name && machine.Stage == MachineStage.Member);
            var states = await Task.WhenAll(others.Select(other => MachinePort.FindStateAsync(other, cancel)));
            return states.Any(state => state is { IsBusy: true } || (state is { FollowsRecords: true } && state.Trust != wantedTrust));
        }

        // Removes stale learners and joins, which block later joins, and then returns false. Otherwise,
        // it ends the quota alarms if all members have room again.
        private async Task<bool> DoLeaderChoresAsync(string voter, CancellationToken cancel)
        {
            if (Array.Find(view.Listed, member => member.IsLearner && machines.All(machine => machine.PeerUrl != member.PeerUrl)) is { } orphan)
            {
                keeper.BeginStep($"the learner {orphan.PeerUrl} belongs to no machine, and is removed");
                await etcd.RemoveAsync(voter, orphan.Id, cancel);
                return false;
            }

            // Notes when a join is first seen, and undoes the join if it takes too long.
            if (Array.Find(machines, machine => machine.Stage == MachineStage.Joining) is not { } joining)
            {
                keeper._pendingJoin = null;
            }
            else if (keeper._pendingJoin?.Certificate != joining.Certificate)
            {
                keeper._pendingJoin = (joining.Certificate, Time.GetTimestamp());
            }
            else if (Time.GetElapsedTime(keeper._pendingJoin.Value.Since) > MaxJoinTime + view.CopyTime)
            {
                keeper.BeginStep($"{joining.Name} has not finished joining, so its join is undone");
                list.Change(all => all.Where(machine => machine.Stage != MachineStage.Joining));
                return false;
            }

            var hasRoom = view.Answers.Count == view.Listed.Length && !view.Answers.Values.Any(IsNearQuota);
            foreach (var (member, _) in (await etcd.ListAlarmsAsync(voter, cancel)).Where(alarm => alarm.IsOfQuota && hasRoom))
            {
                keeper.BeginStep("all members of etcd are below the quota again, so writes are allowed");
                await etcd.EndAlarmAsync(voter, member, isOfQuota: true, cancel);
            }

            return true;
        }

        // Defragments this member if it is the next that needs it. It does not answer meanwhile, so members take turns.
        // A learner refuses defragmentation, so it joins again and copies the leader's database instead.
        private async Task DefragmentInTurnAsync(MemberStatus status, CancellationToken cancel)
        {
            var queue = view
                .Answers.Where(answer => NeedsDefragmenting(answer.Value))
                .OrderBy(answer => answer.Value.IsLearner)
                .ThenBy(answer => answer.Key, StringComparer.Ordinal);
            var isOwnTurn = view.Answers.Count >= view.Listed.Length && queue.FirstOrDefault().Key == own.Name;
            var canWait = status.IsLearner && !IsNearQuota(status);
            if (!isOwnTurn || canWait || !view.HasCaughtUp(own) || await IsAnyRestartingAsync(machines, cancel))
            {
                return;
            }

            keeper.BeginStep($"this machine's member of etcd uses {status.UsedBytes >> 20} of {status.Bytes >> 20} MiB, so it is defragmented");
            await view.HandOverLeadAsync(etcd, own, cancel);
            await (status.IsLearner ? keeper.MemberOf(list).JoinAsync(etcd, own, machines, cancel) : DefragmentAsync(cancel));
        }

        private Task DefragmentAsync(CancellationToken cancel)
        {
            // With fewer than three voters, each commit needs this member. It can't fall behind, so it is not watched.
            if (view.Voters < 3)
            {
                return etcd.DefragmentAsync(own.EtcdAddress, cancel);
            }

            var watched = new WatchedDefragmentation(own, Time)
            {
                ReadView = token => MemberView.ReadAsync(etcd, machines, token),
                ReachesLeader = ReachesLeaderAsync,
                Defragment = token => etcd.DefragmentAsync(own.EtcdAddress, token),
                Restart = token =>
                {
                    keeper.BeginStep("this machine has lost etcd's leader, so its member restarts instead of finishing the defragmentation");
                    return keeper.MemberOf(list).RestartAsync(etcd, token);
                },
            };
            return watched.RunAsync(cancel);
        }

        private async Task<bool> ReachesLeaderAsync(CancellationToken cancel)
        {
            var others = machines.Where(machine => machine.Name != own.Name);
            var statuses = await Task.WhenAll(others.Select(other => etcd.FindStatusAsync(other.EtcdAddress, cancel)));
            return statuses.Any(status => status is { IsLeader: true });
        }
    }
}
