namespace Strongroom.Deployment.Clusters.Usage;

/// <summary>The content of usage.json.</summary>
/// <param name="Last">The last measurement; null if there was none.</param>
/// <param name="Months">One entry for each month and cluster, including deleted clusters.</param>
public sealed record UsageRecord(int Format, UsageMark? Last, UsageMonth[] Months)
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int CurrentFormat = 1;

    public static UsageRecord Empty { get; } = new(CurrentFormat, Last: null, []);
}

/// <summary>A moment, by the machine's clock, which people can set, and by a clock that they can't set.</summary>
/// <param name="Boot">Identifies the start of the machine (boot_id).</param>
/// <param name="Uptime">The seconds since this start, including the time in which the machine slept.</param>
/// <param name="Time">The time of the machine's clock.</param>
/// <param name="Operations">The number of operations of each HSM since its process started.</param>
public sealed record UsageMark(string Boot, double Uptime, DateTimeOffset Time, Dictionary<string, ulong> Operations);

/// <summary>The use of a cluster in one month.</summary>
/// <param name="Month">The month in UTC, for example 2026-12.</param>
/// <param name="Account">The account that owns the cluster; empty if a command created it.</param>
/// <param name="HsmHours">The hours from the creation of each HSM to its removal, whether it ran or not.</param>
/// <param name="Operations">The number of operations with keys.</param>
/// <param name="BackupGibHours">The size of backups and their copies in GiB, multiplied by hours.</param>
public sealed record UsageMonth(string Month, string Cluster, string Account, double HsmHours, ulong Operations, double BackupGibHours);

/// <summary>The use of a cluster at one moment.</summary>
/// <param name="Account">The account that owns the cluster; empty if a command created it.</param>
/// <param name="Hsms">The number of operations of each HSM since its process started; null if the HSM does not answer.</param>
/// <param name="BackupBytes">The size of all backups of the cluster and their copies.</param>
public sealed record UsageSnapshot(string Cluster, string Account, IReadOnlyDictionary<string, ulong?> Hsms, long BackupBytes);
