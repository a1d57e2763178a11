using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>What <see cref="UpgradeCheck"/> knows about a cluster and this machine. Reading it changes nothing.</summary>
/// <param name="Oldest">The oldest version that an HSM runs.</param>
internal sealed record UpgradeFacts(Version Oldest)
{
    public Version Newest { get; init; } = Oldest;

    /// <summary>The names of the machines that don't serve.</summary>
    public string NonServingMembers { get; init; } = "";

    /// <summary>The names of the machines that must vote in etcd again before the others can restart.</summary>
    public string MissingVoters { get; init; } = "";

    /// <summary>Whether an HSM of this machine needs a passphrase or shares after a start.</summary>
    public bool NeedsPerson { get; init; }

    /// <summary>The cluster's public settings that are on.</summary>
    public string[] Settings { get; init; } = [];

    public static async Task<UpgradeFacts> ReadAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        var records = new JobRecords(layout, cluster);
        var members = await records.ObserveAsync(records.ListMembers(), cancel);
        if (!members.Any(member => member is { IsHere: true, Serves: true }))
        {
            throw new RefusalException(
                $"{cluster.Cluster} does not serve on this machine, so it can't be checked or upgraded.",
                Reporting.OwnCommand.In(layout, "status")
            );
        }

        await using var client = await new ClusterControl(layout).ConnectAsync(cluster, cancel);
        return new UpgradeFacts(members.Min(member => member.Version)!)
        {
            Newest = members.Max(member => member.Version)!,
            NonServingMembers = JobProgress.JoinTitles(members.Where(member => !member.Serves)),
            MissingVoters = members.Any(member => member.IsNeededByEtcd) ? JobProgress.JoinTitles(members.Where(member => member.IsOutsideEtcd)) : "",
            NeedsPerson = records.OwnHsms.Any(hsm => RootsOfTrust.NeedsPerson(hsm.RootOfTrust)),
            Settings = [.. (await client.ListSettingsAsync(cancel)).Where(setting => setting.Value == "on").Select(setting => setting.Name)],
        };
    }
}
