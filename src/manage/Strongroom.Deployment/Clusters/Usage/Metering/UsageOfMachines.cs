using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Machines;

namespace Strongroom.Deployment.Clusters.Usage.Metering;

/// <summary>The usage of all machines together. Each machine measures only its own HSMs, and the backups that it has made.</summary>
/// <param name="Lacks">A sentence for each machine or HSM whose usage is missing.</param>
public sealed record UsageOfMachines(UsageMonth[] Months, string[] Lacks)
{
    public static async Task<UsageOfMachines> ReadAsync(Layout layout, CancellationToken cancel)
    {
        var list = MachineList.Find(layout);
        var others = list?.Known.Where(machine => !list.IsOwn(machine)).ToArray() ?? [];
        var answers = await Task.WhenAll(others.Select(async machine => (machine.Name, Months: await MachinePort.FindUsageAsync(machine, cancel))));
        var silent =
            from answer in answers
            where answer.Months is null
            select $"The usage of the machine {answer.Name} is missing, because it does not answer, or runs an earlier release. Run `strongroom status`.";

        // Only the machines of a cluster whose etcd Strongroom runs have a port at which they can be asked.
        var withoutPort =
            from hsm in KnownCluster.FindRemoteHsms(layout, DeploymentFile.Read(layout).Hsms)
            where !others.Any(machine => machine.Hsms.Contains(hsm.Hsm))
            select $"The usage of {hsm.Hsm} is missing, because its machine can't be asked. Run the command there too, and add the figures.";
        var months = UsageFile.Read(layout).Months.Concat(answers.SelectMany(answer => answer.Months ?? []));
        return new(Sum(months), [.. silent, .. withoutPort]);
    }

    /// <summary>Returns what a machine tells the others. Anybody can ask for it, so it names no accounts and no other clusters.</summary>
    internal static UsageMonth[] ReadShare(Layout layout, string cluster) =>
        [.. UsageFile.Read(layout).Months.Where(month => month.Cluster == cluster).Select(month => month with { Account = "" })];

    private static UsageMonth[] Sum(IEnumerable<UsageMonth> months) =>
        [
            .. months
                .GroupBy(month => (month.Month, month.Cluster))
                .Select(parts =>
                    parts.Aggregate(
                        (sum, part) =>
                            sum with
                            {
                                HsmHours = sum.HsmHours + part.HsmHours,
                                Operations = sum.Operations + part.Operations,
                                BackupGibHours = sum.BackupGibHours + part.BackupGibHours,
                            }
                    )
                )
                .OrderBy(month => month.Month, StringComparer.Ordinal),
        ];
}
