using Strongroom.Deployment.Clusters.Deleting;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom cluster delete</c> deletes a cluster's HSMs, store and audit logs. Its backups are kept.</summary>
internal static class DeleteClusterCommand
{
    private static readonly Argument<string?> Cluster = new("CLUSTER")
    {
        Description = "cluster id; not needed if DIR has one cluster",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<bool> Yes = new("--yes") { Description = "delete without asking" };

    public static Command Create() =>
        DeploymentCommand.Create(
            "delete",
            "Delete a cluster with its HSMs, users, keys and audit logs, after you have confirmed it. Its backups stay.",
            "strongroom cluster delete cluster-abcdefghijk",
            RunAsync,
            Cluster,
            Yes
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var cluster = new ClusterControl(layout).Find(parsed.GetValue(Cluster));
        var deletion = new ConfirmedClusterDeletion(layout, Screen.Progress, TimeProvider.System);
        await deletion.RunAsync(cluster, confirm: parsed.GetValue(Yes) ? null : () => Confirm(cluster), cancel);
    }

    private static void Confirm(DeployedCluster cluster)
    {
        if (Console.IsInputRedirected)
        {
            throw new RefusalException("Nothing was deleted: there is no terminal to confirm it on.", "Add --yes to delete without being asked.");
        }

        Console.Error.Write($"To delete it, type {cluster.Cluster}: ");
        if (Console.ReadLine()?.Trim() != cluster.Cluster)
        {
            throw new RefusalException("Nothing was deleted.");
        }
    }
}
