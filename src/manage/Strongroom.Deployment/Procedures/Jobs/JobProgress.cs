namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>
/// A job with the progress of all its members. It decides whose turn it is. A job has rounds, and a round begins when all members have finished the one before.
/// A restart waits for every member. Other jobs go on without a member that is away.
/// </summary>
internal sealed record JobProgress(Job Job, JobMember[] Members)
{
    public JobMember? Failed => Array.Find(Members, member => member.Part.State == PartState.Failed);

    public JobMember[] Unfinished => Array.FindAll(Members, member => member.Part.State != PartState.Finished);

    /// <summary>The members that a restart of <see cref="Next"/> waits for.</summary>
    public JobMember[] Away => Array.FindAll(Members, member => !member.Serves);

    /// <summary>Null if the job has stopped, or if only members that are away have work left.</summary>
    public JobMember? Next
    {
        get
        {
            if (Failed is not null)
            {
                return null;
            }

            // The share holders are at the first machine, so no other can begin without it.
            // False sorts before true: a working member comes first, and Job.First leads each round.
            return Unfinished
                .Where(member => IsRestart || member.Serves || (member.Hsm == Job.First && Job.Name == JobNames.Shares))
                .OrderBy(member => member.Part.State != PartState.Working)
                .ThenBy(member => member.Part.Rounds)
                .ThenBy(member => member.Hsm != Job.First)
                .ThenBy(member => member.Title, StringComparer.Ordinal)
                .ThenBy(member => member.Hsm, StringComparer.Ordinal)
                .FirstOrDefault();
        }
    }

    private bool IsRestart => Job.Name == JobNames.Restart;

    /// <summary>Returns the members that must vote in etcd again before this one restarts.</summary>
    public JobMember[] ListMissingVoters(JobMember restarting) =>
        restarting.IsNeededByEtcd ? Array.FindAll(Members, member => member.IsOutsideEtcd && member != restarting) : [];

    /// <summary>Returns the member of this machine that may work now, or null.</summary>
    /// <param name="isAttended">True if a person runs a command. Restarts may then happen in any order.</param>
    public JobMember? FindOwnTurn(bool isAttended)
    {
        var next = Next;
        if (IsRestart && isAttended && next is { IsHere: false, Part.State: not PartState.Working })
        {
            next = Array.Find(Unfinished, member => member.IsHere);
        }

        if (next is not { IsHere: true } || (next.Part.State == PartState.NeedsPerson && !isAttended))
        {
            return null;
        }

        var mustWaitForOthers = Array.Exists(Away, member => member != next) || ListMissingVoters(next) is not [];
        var isBeforeRestart = IsRestart && next.Part.State != PartState.Working;
        return isBeforeRestart && mustWaitForOthers ? null : next;
    }

    /// <summary>
    /// Returns the members that must begin again when a failed job continues. This includes members that have passed
    /// their trial round, because the operator may have changed their machines too. The failed members come last,
    /// because the job continues as soon as their parts are deleted.
    /// </summary>
    public JobMember[] ListToRepeat()
    {
        var failed = Array.FindAll(Members, member => member.Part.State == PartState.Failed);
        var tried = Array.FindAll(Members, member => member.Part is { State: PartState.Waiting, Rounds: > 0 });
        return failed is [] ? [] : [.. tried, .. failed];
    }

    public static string JoinTitles(IEnumerable<JobMember> members) => string.Join(", ", members.Select(member => member.Title).Distinct());
}
