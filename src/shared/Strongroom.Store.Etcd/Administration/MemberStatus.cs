namespace Strongroom.Store.Etcd.Administration;

/// <summary>The report of a member of etcd about itself.</summary>
/// <param name="Leader">The id of the leader that it knows, or 0. A learner keeps this id when the leader is lost.</param>
/// <param name="Applied">The index of the last entry of the log that it has applied.</param>
/// <param name="Bytes">The size of its database, which counts against the quota.</param>
/// <param name="UsedBytes">The size after a defragmentation.</param>
public sealed record MemberStatus(ulong Id, ulong Leader, bool IsLearner, ulong Applied, long Bytes, long UsedBytes)
{
    /// <summary>The revision of its database. It is the same at all members that have applied the same entries.</summary>
    public long Revision { get; init; }

    /// <summary>Each election raises it by one.</summary>
    public ulong Term { get; init; }

    /// <summary>The version of etcd that it runs. Null if it reports none.</summary>
    public Version? Version { get; init; }

    /// <summary>Whether etcd has raised the alarm CORRUPT for any member. It then refuses all requests for records.</summary>
    public bool KnowsDamage { get; init; }

    public bool IsLeader => Leader == Id;
}
