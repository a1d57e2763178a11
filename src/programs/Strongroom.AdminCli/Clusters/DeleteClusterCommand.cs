using System.CommandLine;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Users;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom cluster delete</c> deletes a cluster's HSMs, store and audit logs. Its backups are kept.</summary>
internal static class DeleteClusterCommand
{
    private static readonly Option<bool> Yes = new("--yes") { Description = "delete without asking" };

    public static Command Create() =>
        CommandLineOptions.Command(
            "delete",
            "Delete a cluster with its HSMs, users, keys and audit logs, after you have confirmed it. Its backups stay.",
            "strongroom cluster delete --cluster cluster-abcdefghijk",
            RunAsync,
            CommandLineOptions.Directory,
            ClusterCommand.Cluster,
            Yes
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(parsed.GetValue(ClusterCommand.Cluster));
        var status = await new StatusReader(layout).ReadAsync(cancel);
        HsmStatus[] hsms = [.. status.Hsms.Where(hsm => hsm.Cluster == cluster.Cluster)];
        RequireNoOtherMachine(layout, cluster, hsms, await clusters.DescribeAsync(cluster, cancel));
        var isShared = new ClusterStore(layout, cluster).ForeignEtcd is not null;
        TellLosses(layout, cluster, hsms, isShared);
        if (hsms.Any(hsm => hsm.IsServing))
        {
            await TellKeyStoreAsync(clusters, cluster, cancel);
        }

        if (!parsed.GetValue(Yes))
        {
            Confirm(cluster);
        }

        using (await HsmChanges.BeginAsync(layout, Screen.Progress, cancel))
        {
            RequireSame(layout, cluster, hsms);
            await new ClusterDeletion(layout).RunAsync(cluster, cancel);
        }

        Screen.Done($"{cluster.Cluster} is deleted");
        if (isShared)
        {
            Screen.Line("Its sealed records are still in etcd, since HSMs of other machines may use them. docs/operate/etcd.md says how to remove them.");
        }

        return 0;
    }

    // Another command may have changed the cluster since the user saw what would be lost.
    private static void RequireSame(Layout layout, DeployedCluster cluster, HsmStatus[] shown)
    {
        var deployment = DeploymentFile.Read(layout);
        if (
            deployment.Clusters.Any(known => known.Cluster == cluster.Cluster)
            && deployment.Hsms.FirstOrDefault(hsm => hsm.Cluster == cluster.Cluster && shown.All(other => other.Hsm != hsm.Hsm)) is { } added
        )
        {
            throw new RefusalException($"Nothing was deleted: {cluster.Cluster} got another HSM in the meantime, {added.Hsm}.", "Repeat the command.");
        }
    }

    // The cluster's HSMs on other machines would continue to run, and count the HSMs of this machine as lost.
    private static void RequireNoOtherMachine(Layout layout, DeployedCluster cluster, HsmStatus[] here, ClusterDescription all)
    {
        if (all.Hsms.FirstOrDefault(hsm => here.All(own => own.Hsm != hsm.Hsm)) is { } other)
        {
            throw new RefusalException(
                $"Nothing was deleted: {cluster.Cluster} also has {other.Hsm}, on another machine ({other.Address}).",
                $"To delete the whole cluster, first remove that HSM: {OwnCommand.In(layout, "hsm remove", "--hsm", other.Hsm)}\nTo remove only this machine, run there for each HSM of this machine: {OwnCommand.Elsewhere(layout.Root, "hsm remove", "--hsm", here[0].Hsm)}"
            );
        }
    }

    private static void TellLosses(Layout layout, DeployedCluster cluster, HsmStatus[] hsms, bool isShared)
    {
        if (hsms.Length == 0)
        {
            Screen.Note($"{cluster.Cluster} has no HSM, and so neither users nor keys.");
            return;
        }

        var counts = hsms.Select(hsm => (Users: HsmMetrics.Users(hsm.Counters), Keys: HsmMetrics.Keys(hsm.Counters)))
            .FirstOrDefault(count => count.Keys is not null);
        var content = counts.Keys is null
            ? "its users and keys (only a running, unsealed HSM can count them)"
            : $"users ({counts.Users}), keys ({counts.Keys})";
        var names = string.Join(", ", hsms.Select(hsm => hsm.Hsm));
        Screen.Note(
            isShared
                ? $"This deletes {names}. Its audit log is kept. Unless {cluster.Cluster} has HSMs on other machines, it is gone for good: {content}."
                : $"This deletes {cluster.Cluster} for good: {content}, and the audit log of {names}."
        );
        if (new KmsFiles(layout).Read()?.Cluster == cluster.Cluster)
        {
            Screen.Warning("The KMS makes its keys in this cluster: nothing that is encrypted under a KMS key can be read without it.");
        }

        var backups = StoredBackup.All(layout).Count(backup => backup.Cluster == cluster.Cluster);
        Screen.Note($"Only a backup brings it back. There {(backups == 1 ? "is 1, which stays" : $"are {backups}, which stay")}. To make one now:");
        Screen.Note("  $ " + OwnCommand.In(layout, "backup", "--cluster", cluster.Cluster));
        foreach (var hsm in hsms)
        {
            Screen.Note(
                hsm.RootOfTrust == "file"
                    ? $"{Path.Combine(layout.Hsm(HsmId.Parse(hsm.Hsm)), "root.key")}, which opens its backups, is deleted too: copy it first if you want to restore one."
                : hsm.RootOfTrust != RootsOfTrust.Passphrase ? $"The shares of {hsm.Hsm} open its backups: keep them as long as the backups."
                : $"The passphrase of {hsm.Hsm} opens its backups: keep it as long as you keep the backups."
            );
        }
    }

    // The KMS that has a custom key store in this cluster may belong to another deployment. So this asks the cluster itself.
    private static async Task TellKeyStoreAsync(ClusterControl clusters, DeployedCluster cluster, CancellationToken cancel)
    {
        await using var users = await ClusterUsers.AnonymousAsync(clusters, cluster, cancel);
        if ((await users.ListAsync(cancel)).Any(user => user.Name == "kmsuser"))
        {
            Screen.Warning(
                "It has the user kmsuser, so a KMS may have a custom key store in it: nothing that is encrypted under a key of that store can be read without it."
            );
        }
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
