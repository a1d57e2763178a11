using System.Globalization;
using Strongroom.Deployment.Clusters.Usage;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>DIR/usage.json, and how its numbers are added up. Only <c>strongroom serve</c> writes it.</summary>
public static class UsageFile
{
    private const double SecondsOfHour = 3600;
    private const double BytesOfGib = 1 << 30;

    // While the machine is off, only its clock measures the time, and somebody may have set the clock. So at most this time is counted.
    private static readonly TimeSpan MaxDowntime = TimeSpan.FromDays(31);

    public static string PathIn(Layout layout) => Path.Combine(layout.Root, "usage.json");

    public static string MonthOf(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM", CultureInfo.InvariantCulture);

    /// <exception cref="RefusalException">The file can't be read.</exception>
    public static UsageRecord Read(Layout layout)
    {
        var path = PathIn(layout);
        var record = File.Exists(path) ? VersionedFile.Read(path, UsageJson.Default.UsageRecord) : UsageRecord.Empty;
        if (record is not { Months: not null, Format: UsageRecord.CurrentFormat })
        {
            throw VersionedFile.Unusable(path, record?.Format, UsageRecord.CurrentFormat);
        }

        return record;
    }

    public static void Write(Layout layout, UsageRecord record) => PrivateFile.WriteJson(PathIn(layout), record, UsageJson.Default.UsageRecord);

    /// <summary>Adds the use since the last measurement to the record, and returns the new record.</summary>
    /// <param name="now">The time of this measurement. Its operation counts are ignored.</param>
    public static UsageRecord Add(UsageRecord before, UsageMark now, IEnumerable<UsageSnapshot> clusters)
    {
        var month = MonthOf(now.Time);
        var hours = before.Last is { } last ? SecondsBetween(last, now) / SecondsOfHour : 0;
        var months = before.Months.ToList();
        var countByHsm = new Dictionary<string, ulong>();
        foreach (var cluster in clusters)
        {
            var newOperations = 0UL;
            foreach (var (hsm, count) in cluster.Hsms)
            {
                // The count is null if the HSM did not answer. It is lower than before if the HSM has restarted.
                var lastCount = before.Last?.Operations.GetValueOrDefault(hsm) ?? 0;
                if (count is { } counted)
                {
                    newOperations += counted >= lastCount ? counted - lastCount : counted;
                }

                countByHsm[hsm] = count ?? lastCount;
            }

            var index = months.FindIndex(entry => entry.Month == month && entry.Cluster == cluster.Cluster);
            if (index < 0)
            {
                index = months.Count;
                months.Add(new(month, cluster.Cluster, cluster.Account, HsmHours: 0, Operations: 0, BackupGibHours: 0));
            }

            var monthSoFar = months[index];
            months[index] = monthSoFar with
            {
                HsmHours = monthSoFar.HsmHours + (hours * cluster.Hsms.Count),
                Operations = monthSoFar.Operations + newOperations,
                BackupGibHours = monthSoFar.BackupGibHours + (hours * cluster.BackupBytes / BytesOfGib),
            };
        }

        return new UsageRecord(UsageRecord.CurrentFormat, now with { Operations = countByHsm }, [.. months]);
    }

    // Within one boot, uses the uptime. Across a reboot, uses the wall clock.
    // People can set that clock, so its result is capped.
    private static double SecondsBetween(UsageMark before, UsageMark now) =>
        before.Boot == now.Boot ? Math.Max(0, now.Uptime - before.Uptime) : Math.Clamp((now.Time - before.Time).TotalSeconds, 0, MaxDowntime.TotalSeconds);
}
