using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>
/// Finds a member of etcd whose database does not fit those of the majority. Raft assumes that disks never go back, so etcd reports no error then.
/// Such a member keeps crashing, never answers, or answers with its own data and stops following the leader. Not thread-safe.
/// </summary>
internal sealed class MemberProgress(TimeProvider time)
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan StartWithin = TimeSpan.FromSeconds(30);

    // Members with equal numbers can still have different logs, and then no read succeeds. Stalled disks look the same for a while.
    private static readonly TimeSpan MaxStall = TimeSpan.FromMinutes(1);

    // The members that are out of step with the leader, with the time since which they have made no progress.
    private Dictionary<string, (ulong Applied, long Since)> _behind = [];
    private long? _silentSince;
    private long? _unreadSince;
    private long? _muteSince;
    private bool _hasAnswered;

    /// <summary>Takes the next observation. Returns whether this machine's member must stop, and the others are a majority without it.</summary>
    /// <param name="isCrashing">Whether this machine's member has ended, and its supervisor waits before it starts it again.</param>
    public bool IsUnfit(MemberView view, string own, int voters, bool isCrashing)
    {
        var leader = view.Answers.Values.FirstOrDefault(member => member.IsLeader);
        var isUnreadDespiteLeader = leader is not null && view.Voter is null;
        _unreadSince = isUnreadDespiteLeader ? _unreadSince ?? time.GetTimestamp() : null;
        var canRead = _unreadSince is not { } unreadSince || time.GetElapsedTime(unreadSince) < MaxStall;
        var behind = view.Answers.Where(answer => leader is not null && IsOutOfStep(answer.Value, leader, canRead));
        _behind = behind.ToDictionary(answer => answer.Key, answer => (answer.Value.Applied, FindStallStart(answer.Key, answer.Value, leader!)));
        var status = view.Answers.GetValueOrDefault(own);
        _silentSince = status is { Leader: not 0 } ? null : _silentSince ?? time.GetTimestamp();

        var votingAnswers = view.Answers.Where(answer => answer.Value is { IsLearner: false, Leader: not 0 });
        string[] otherVoters = [.. votingAnswers.Select(answer => answer.Key).Where(name => name != own)];

        // A voter whose log contradicts the others' never finishes its start, and so never answers. If it leads, its heartbeats still prevent an election.
        _hasAnswered = status is not null || (_hasAnswered && !isCrashing);
        var isMissedByMajority = !_hasAnswered && otherVoters.Length > voters / 2 && otherVoters.Length < voters;
        _muteSince = isMissedByMajority ? _muteSince ?? time.GetTimestamp() : null;
        var isMute = _muteSince is { } muteSince && time.GetElapsedTime(muteSince) >= StartWithin + view.CopyTime;
        if (isMute && leader is null)
        {
            return true;
        }

        if (status is { IsLeader: true })
        {
            return otherVoters.Count(name => IsStuck(name, Grace + view.CopyTime)) > voters / 2;
        }

        var keepsCrashing = isCrashing && _silentSince is { } since && time.GetElapsedTime(since) >= Grace;
        var hasFailed = isMute || IsStuck(own, Grace + view.CopyTime) || keepsCrashing;
        return hasFailed && view.Voter is not null && otherVoters.Count(name => !IsStuck(name, Grace / 4)) > voters / 2;
    }

    private static bool IsOutOfStep(MemberStatus member, MemberStatus leader, bool canRead) =>
        !member.IsLeader && member.Leader == leader.Id && (!canRead || (member.Applied, member.Revision) != (leader.Applied, leader.Revision));

    // Applying entries is progress, unless the same entries give another revision than at the leader.
    private long FindStallStart(string name, MemberStatus member, MemberStatus leader)
    {
        var hasOtherData = member.Applied == leader.Applied && member.Revision != leader.Revision;
        var isStillStalled = _behind.TryGetValue(name, out var last) && (last.Applied == member.Applied || hasOtherData);
        return isStillStalled ? last.Since : time.GetTimestamp();
    }

    private bool IsStuck(string name, TimeSpan period) => _behind.TryGetValue(name, out var last) && time.GetElapsedTime(last.Since) >= period;
}
