namespace Strongroom.Deployment;

/// <summary>This machine's member of an etcd that has one on each machine, as an entry of strongroom.json.</summary>
/// <param name="Name">The name of the machine and of the member.</param>
/// <param name="Store">Identifies the etcd. A restore and a recovery create another one.</param>
public sealed record ManagedMember(string Name, string Address, string Store)
{
    /// <summary>The command that continues a cluster on one survivor.</summary>
    public const string Recovery = "machine recover";

    /// <summary>The value of etcd's --initial-cluster. Null while the member must not run, because etcd does not list it.</summary>
    public string? Peers { get; init; }

    /// <summary>The command that is copying the records into a new etcd. Until it has finished, the supervisor runs neither HSMs nor servers.</summary>
    public string? Transfer { get; init; }

    /// <summary>Whether admins still have to accept a recovery.</summary>
    public bool IsRecovering { get; init; }

    /// <summary>The command that was interrupted or is running; null if there is none.</summary>
    internal string? Unfinished => IsRecovering ? Recovery : Transfer;

    /// <summary>After this time without a leader, the members elect a new one. The value suits a round trip below 10 ms between the machines.</summary>
    public int ElectionTimeoutMs { get; set; } = 500;
}
