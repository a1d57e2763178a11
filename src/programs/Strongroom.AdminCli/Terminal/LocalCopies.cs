using Strongroom.AdminCli.Clusters;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Many lists show this machine's copy of what all machines share. The copy can be outdated while the machine is cut off.</summary>
internal static class LocalCopies
{
    // Groups of commands whose lists come from the cluster's records, and from the KMS's records.
    private static readonly string[] OfCluster = ["audit receiver", "backup repository", "endpoint cors", "machine"];
    private static readonly string[] OfKms = ["endpoint proxy-protocol", "iam", "vault", "xks"];

    /// <summary>Runs a <c>list</c> command. Its answer is incomplete if it comes from a copy that may be outdated.</summary>
    public static async Task<int> ListAsync(ParseResult parsed, Func<ParseResult, CancellationToken, Task<int>> list, CancellationToken cancel)
    {
        var command = CalledCommand.NameOf(parsed.CommandResult);
        bool HasCommand(string group) => command.StartsWith($"{group} ", StringComparison.Ordinal);
        var code = await list(parsed, cancel);
        if (OfCluster.Any(HasCommand) || (OfKms.Any(HasCommand) && !HasSharedKms(parsed.Layout())))
        {
            await ReportCutOffClustersAsync(parsed, cancel);
        }

        return code;
    }

    public static void ReportCutOff(string cluster) =>
        Answer.Lacks(
            $"This list may be incomplete or outdated, because no HSM of {cluster} serves on this machine. Use another machine, or run `strongroom status`."
        );

    // If this machine knows that others share its KMS, a list gets the newest records from the KMS, or fails.
    private static bool HasSharedKms(Layout layout) => new EndpointFiles(layout) is { Exist: true, Records.Local.Home: RecordHome.SharedKms };

    private static async Task ReportCutOffClustersAsync(ParseResult parsed, CancellationToken cancel)
    {
        var control = new ClusterControl(parsed.Layout());
        var clusters = parsed.GetValue(ClusterCommand.Cluster) is { } id ? [control.Find(id)] : DeploymentFile.Read(parsed.Layout()).Clusters;
        foreach (var cluster in clusters)
        {
            if (await control.IsCutOffAsync(cluster, cancel))
            {
                ReportCutOff(cluster.Cluster);
            }
        }
    }
}
