using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Machines;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Machines.MovingToEtcd;

namespace Strongroom.AdminCli.Backups;

/// <summary><c>strongroom store</c> moves a cluster's store to etcd, and lets admins accept one that an HSM refuses to serve.</summary>
internal static class StoreCommand
{
    public static readonly Option<bool> WaiveFipsProvider = new("--waive-fips-provider")
    {
        Description = "the admins who accept the store also turn the setting require-fips-provider off, so that an HSM without a FIPS provider can serve",
    };

    public static Command Create() =>
        ExampleHelp.Group(
            "store",
            "Accept a store that an HSM refuses to serve, or move it to etcd.",
            "strongroom store accept",
            DeploymentCommand.Create(
                "move",
                "Move a cluster's records from SQLite to an etcd that Strongroom runs, so that other machines can join. Makes a backup first. The HSMs restart. After an interruption, repeat the command.",
                "strongroom store move",
                MoveAsync,
                ClusterCommand.Cluster,
                MachineOptions.Name
            ),
            DeploymentCommand.Create(
                "accept",
                "Accept a store that is older than its HSM remembers (after a loss or a restore), or continue without its damaged records. Also accepts older records of the cluster's KMS. Needs an admin, or the cluster's quorum of admins. A new epoch begins, and the audit log records who accepted what. Keys, users and changes that are not in the store are lost. Succeeds only if the HSMs and the KMS then serve.",
                "strongroom store accept --as admin --as-password-file admin-password",
                AcceptAsync,
                [ClusterCommand.Cluster, WaiveFipsProvider, .. CommandApprovals.PasswordOptions]
            )
        );

    private static async Task MoveAsync(ParseResult parsed, CancellationToken cancel)
    {
        var cluster = parsed.GetValue(ClusterCommand.Cluster);
        var machine = MachineOptions.ChooseName(parsed);
        await new StoreMove(parsed.Layout(), cluster, machine, new TerminalHsmCommands(), Screen.Progress, TimeProvider.System).RunAsync(cancel);
    }

    public static async Task ShowAcceptedAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        await ShellHint.ShowAsync(layout, cluster, cancel);
        BackupFindings.WarnOfFaults(layout, cluster, Screen.Progress, TimeProvider.System);
    }

    private static async Task AcceptAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var cluster = parsed.FindCluster();
        using var approvals = new CommandApprovals(parsed);
        await new StoreAcceptance(layout, cluster, () => approvals.AskAdmins("to accept this"), Screen.Progress, TimeProvider.System)
        {
            WaivesFipsProvider = parsed.GetValue(WaiveFipsProvider),
        }.RunAsync(cancel);

        await ShowAcceptedAsync(layout, cluster, cancel);
    }
}
