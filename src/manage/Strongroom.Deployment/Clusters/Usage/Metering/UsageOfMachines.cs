using Strongroom.Audit;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Servers.Trail;

namespace Strongroom.Deployment.Clusters.Usage.Metering;

/// <summary>The usage of all machines together. Each machine measures only its own HSMs, and the backups that it has made.</summary>
/// <param name="Lacks">A sentence for each machine or HSM whose usage is missing.</param>
public sealed record UsageOfMachines(UsageMonth[] Months, string[] Lacks)
{
    /// <param name="month">Such as 2026-12, or null for all months.</param>
    public static async Task<UsageOfMachines> ReadAsync(Layout layout, string? month, CancellationToken cancel)
    {
        var list = MachineList.Find(layout);
        var others = list?.Known.Where(machine => !list.IsOwn(machine)).ToArray() ?? [];
        var answers = await Task.WhenAll(others.Select(async machine => (machine.Name, Months: await MachinePort.FindUsageAsync(machine, cancel))));
        var silent =
            from answer in answers
            where answer.Months is null
            select $"The usage of the machine {answer.Name} is missing, because it does not answer. Run `strongroom status`.";

        // Only the machines of a cluster whose etcd Strongroom runs have a port at which they can be asked.
        var withoutPort =
            from hsm in KnownCluster.FindRemoteHsms(layout, DeploymentFile.Read(layout).Hsms)
            where !others.Any(machine => machine.Hsms.Contains(hsm.Hsm))
            select $"The usage of {hsm.Hsm} is missing, because its machine can't be asked. Run the command there too, and add the figures.";
        var removed = await DescribeRemovedAsync(layout, month, cancel);
        var months = UsageFile.Read(layout).Months.Concat(answers.SelectMany(answer => answer.Months ?? []));
        return new(Sum(months.Where(usage => month is null || usage.Month == month)), [.. silent, .. withoutPort, .. removed]);
    }

    /// <summary>Returns what a machine tells the others. Anybody can ask for it, so it names no accounts and no other clusters.</summary>
    internal static UsageMonth[] ReadShare(Layout layout, string cluster) =>
        [.. UsageFile.Read(layout).Months.Where(month => month.Cluster == cluster).Select(month => month with { Account = "" })];

    // A removed machine takes its figures with it. The cluster knows when each HSM left, and this machine keeps the logs of its own.
    private static async Task<string[]> DescribeRemovedAsync(Layout layout, string? month, CancellationToken cancel)
    {
        var anchoring = new TrailAnchoring(layout);
        if (anchoring.Cluster is not { Member: not null } cluster)
        {
            return [];
        }

        if (await anchoring.ListAnchorsAsync(cancel) is null)
        {
            return [$"The usage of removed machines may be missing, because no HSM can name them: {anchoring.Cause}. Run `strongroom status`."];
        }

        var own = KeptAuditLogs.ListFolders(layout, cluster.Cluster);
        return
        [
            .. from former in await anchoring.ListDeparturesAsync(cancel)
            let last = UsageFile.MonthOf(AuditTime.FromMicroseconds((long)former.Left))
            where !own.ContainsKey(former.Hsm) && (month is null || string.CompareOrdinal(month, last) <= 0)
            select $"The usage of {former.Hsm} is missing if it left the cluster with its machine. That was in {last}, so later months are complete.",
        ];
    }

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
