namespace Strongroom.Deployment.Machines;

/// <summary>
/// The report of a machine that has seen commits which the cluster's store lacks. It is a part of the public <see cref="MachineState"/>, so it has only counts.
/// </summary>
/// <param name="Head">Identifies the newest of these commits.</param>
public sealed record ForkReport(string Head)
{
    /// <summary>Whether the machine's own database has such commits. Null until it has been read.</summary>
    public bool? HasHistory { get; init; }

    /// <summary>The sum of the sequences in that database. It ranks several such machines.</summary>
    public ulong Commits { get; init; }

    /// <summary>The id of a backup in the repository that is even newer than the machine; null if there is none.</summary>
    public string? NewerBackup { get; init; }

    /// <summary>Null until both sides have been read.</summary>
    public ForkDifference? Difference { get; init; }

    /// <summary>The file in the machine's DIR/backups that has its side; null until it is written.</summary>
    public string? OwnBackup { get; init; }

    /// <summary>The same for the side of the cluster's store.</summary>
    public string? StoreBackup { get; init; }

    /// <summary>Whether the last attempt to keep both sides has failed. The servers' log has the cause.</summary>
    public bool HasFailed { get; init; }

    /// <summary>Whether admins have given the machine's side up.</summary>
    public bool IsAbandoned { get; init; }

    /// <summary>Returns this machine's report of a fork that is not decided yet; null if there is none.</summary>
    internal static ForkReport? FindOpen(MachineList list) => list.Notes.ReadFork() is { IsAbandoned: false } open ? open : null;

    internal ForkReport Write(MachineList list)
    {
        list.Notes.WriteFork(this);
        return this;
    }
}

/// <summary>Each text is like "2 HSM keys, 1 IAM user", or empty.</summary>
public sealed record ForkDifference(string OnlyOnMachine, string OnlyInStore, string Changed);
