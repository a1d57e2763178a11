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
    /// <param name="voters">The number of voters in etcd.</param>
    /// <param name="isCrashing">Whether this machine's member has ended, and its supervisor waits before it starts it again.</param>
    public bool IsUnfit(MemberView view, string own, int voters, bool isCrashing)
    {
        var leader = view.Answers.Values.FirstOrDefault(member => member.IsLeader);
        _unreadSince = leader is null || view.Voter is not null ? null : _unreadSince ?? time.GetTimestamp();
        var canRead = _unreadSince is not { } unread || time.GetElapsedTime(unread) < MaxStall;
        var behind = view.Answers.Where(one => leader is not null && IsOutOfStep(one.Value, leader, canRead));
        _behind = behind.ToDictionary(one => one.Key, one => (one.Value.Applied, Since(one.Key, one.Value, leader!)));
        var status = view.Answers.GetValueOrDefault(own);
        _silentSince = status is { Leader: not 0 } ? null : _silentSince ?? time.GetTimestamp();

        string[] others = [.. view.Answers.Where(one => one.Key != own && one.Value is { IsLearner: false, Leader: not 0 }).Select(one => one.Key)];
        // A voter whose log contradicts the others' never finishes its start, and so never answers. If it leads, its heartbeats still prevent an election.
        _hasAnswered = status is not null || (_hasAnswered && !isCrashing);
        _muteSince = !_hasAnswered && others.Length > voters / 2 && others.Length < voters ? _muteSince ?? time.GetTimestamp() : null;
        var isMute = _muteSince is { } began && time.GetElapsedTime(began) >= StartWithin + view.CopyTime;
        if (isMute && leader is null)
        {
            return true;
        }

        if (status is { IsLeader: true })
        {
            return others.Count(name => IsStuck(name, Grace + view.CopyTime)) > voters / 2;
        }

        var hasFailed = isMute || IsStuck(own, Grace + view.CopyTime) || (isCrashing && _silentSince is { } since && time.GetElapsedTime(since) >= Grace);
        return hasFailed && view.Voter is not null && others.Count(name => !IsStuck(name, Grace / 4)) > voters / 2;
    }

    private static bool IsOutOfStep(MemberStatus member, MemberStatus leader, bool canRead) =>
        !member.IsLeader && member.Leader == leader.Id && (!canRead || (member.Applied, member.Revision) != (leader.Applied, leader.Revision));

    // Applying entries is progress, unless the same entries give another revision than at the leader.
    private long Since(string name, MemberStatus member, MemberStatus leader)
    {
        var hasOtherData = member.Applied == leader.Applied && member.Revision != leader.Revision;
        return _behind.TryGetValue(name, out var last) && (last.Applied == member.Applied || hasOtherData) ? last.Since : time.GetTimestamp();
    }

    private bool IsStuck(string name, TimeSpan period) => _behind.TryGetValue(name, out var last) && time.GetElapsedTime(last.Since) >= period;
}
