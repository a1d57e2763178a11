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
    private long? _silentSince; // This machine's member does not answer, or knows no leader.
    private long? _unreadSince; // There is a leader, but no voter lists the members.
    private long? _muteSince; // This machine's member has not answered since its start, although a majority does.
    private bool _hasAnswered;

    /// <summary>Records one observation of etcd, and returns whether this machine's member must be stopped.</summary>
    /// <remarks>That is so only if the other members are a majority without it.</remarks>
    /// <param name="isCrashing">Whether this machine's member has ended, and its supervisor waits before it starts it again.</param>
    public bool IsUnfit(MemberView view, string own, int voters, bool isCrashing)
    {
        var leader = view.Answers.Values.FirstOrDefault(member => member.IsLeader);
        var isUnreadDespiteLeader = leader is not null && view.Voter is null;
        _unreadSince = UpdateSince(_unreadSince, isUnreadDespiteLeader);
        var canRead = !HasLasted(_unreadSince, MaxStall);
        var behind = view.Answers.Where(answer => leader is not null && IsOutOfStep(answer.Value, leader, canRead));
        _behind = behind.ToDictionary(answer => answer.Key, answer => (answer.Value.Applied, FindStallStart(answer.Key, answer.Value, leader!)));
        var status = view.Answers.GetValueOrDefault(own);
        _silentSince = UpdateSince(_silentSince, status is null or { Leader: 0 });

        var votingAnswers = view.Answers.Where(answer => answer.Value is { IsLearner: false, Leader: not 0 });
        string[] otherVoters = [.. votingAnswers.Select(answer => answer.Key).Where(name => name != own)];

        // A member is "mute" if it has not answered since its start. That happens if its log contradicts the others'.
        // A mute leader still sends heartbeats, so the others hold no election.
        _hasAnswered = status is not null || (_hasAnswered && !isCrashing);
        var isMissedByMajority = !_hasAnswered && otherVoters.Length > voters / 2 && otherVoters.Length < voters;
        _muteSince = UpdateSince(_muteSince, isMissedByMajority);
        var isMute = HasLasted(_muteSince, StartWithin + view.CopyTime);
        if (isMute && leader is null)
        {
            return true;
        }

        if (status is { IsLeader: true })
        {
            return otherVoters.Count(name => IsStuck(name, Grace + view.CopyTime)) > voters / 2;
        }

        var keepsCrashing = isCrashing && HasLasted(_silentSince, Grace);
        var hasFailed = isMute || IsStuck(own, Grace + view.CopyTime) || keepsCrashing;
        return hasFailed && view.Voter is not null && otherVoters.Count(name => !IsStuck(name, Grace / 4)) > voters / 2;
    }

    // Returns since when a condition has been true without a break; null if it is false now.
    private long? UpdateSince(long? since, bool isTrue) => isTrue ? since ?? time.GetTimestamp() : null;

    private bool HasLasted(long? since, TimeSpan period) => since is { } start && time.GetElapsedTime(start) >= period;

    // Whether a member follows this leader, but has other data. Without canRead, every follower is out of step.
    private static bool IsOutOfStep(MemberStatus member, MemberStatus leader, bool canRead)
    {
        var isFollower = !member.IsLeader && member.Leader == leader.Id;
        var hasOtherData = member.Applied != leader.Applied || member.Revision != leader.Revision;
        return isFollower && (hasOtherData || !canRead);
    }

    // Returns the time since which a member has made no progress. Applying more entries is progress.
    // The exception is a member that has applied the same entries as the leader, but has another revision.
    private long FindStallStart(string name, MemberStatus member, MemberStatus leader)
    {
        var hasOtherData = member.Applied == leader.Applied && member.Revision != leader.Revision;
        var isStillStalled = _behind.TryGetValue(name, out var last) && (last.Applied == member.Applied || hasOtherData);
        return isStillStalled ? last.Since : time.GetTimestamp();
    }

    private bool IsStuck(string name, TimeSpan period) => _behind.TryGetValue(name, out var last) && HasLasted(last.Since, period);
}
