using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.Kms;

/// <summary>
/// Finds KMS servers on the machine of an HSM that was removed. The other HSMs let such a server use the KMS keys until an admin withdraws the server. An admin
/// must decide this, because the machine may have another HSM and continue to serve.
/// </summary>
public static class LeftKmsServers
{
    /// <summary>Reports how to withdraw the KMS server on the removed HSM's machine. Reports nothing if there is no such server.</summary>
    /// <param name="cluster">The cluster that creates the KMS keys.</param>
    /// <param name="admin">The admin who removed the HSM.</param>
    public static async Task ReportAsync(
        Layout layout,
        DeployedCluster cluster,
        string hsm,
        WireAdminWord admin,
        IProgress<ProgressReport> progress,
        CancellationToken cancel
    ) => Report(layout, cluster, hsm, await TryListOtherServersAsync(layout, cluster, admin, cancel), progress);

    /// <param name="others">The KMS servers of other machines. Null if they are not known.</param>
    internal static void Report(Layout layout, DeployedCluster cluster, string hsm, string[]? others, IProgress<ProgressReport> progress)
    {
        if (others is null)
        {
            progress.Line(
                "If that machine had a KMS server, it can still use the KMS's keys. To revoke its access, find its name, and run `strongroom kms server delete`:"
            );
            progress.Command(OwnCommand.In(layout, "kms server list", "--cluster", cluster.Cluster));
            return;
        }

        // If a server's name lacks the id of an HSM, its machine is not known.
        string[] ofMachine = [.. others.Where(name => name.EndsWith($".{hsm}", StringComparison.Ordinal))];
        string[] ofUnknownMachine = [.. others.Where(name => !name.Contains(".hsm-", StringComparison.Ordinal))];
        if (ofMachine.Length + ofUnknownMachine.Length == 0)
        {
            return;
        }

        progress.Line(
            ofMachine.Length > 0
                ? "The KMS server of that machine can still use the KMS's keys. To revoke its access:"
                : "If that machine had one of these KMS servers, it can still use the KMS's keys. To revoke its access:"
        );
        foreach (var name in ofMachine.Length > 0 ? ofMachine : ofUnknownMachine)
        {
            progress.Command(OwnCommand.In(layout, "kms server delete", "--cluster", cluster.Cluster, name));
        }
    }

    // Returns the KMS servers of other machines. Returns null if the admin can't log in with only a password.
    private static async Task<string[]?> TryListOtherServersAsync(Layout layout, DeployedCluster cluster, WireAdminWord admin, CancellationToken cancel)
    {
        try
        {
            await using var client = await UserLogin.LoginAsync(
                new ClusterControl(layout),
                cluster,
                Role.Admin,
                admin.User,
                [admin.Password.ToArray()],
                _ => throw new RefusalException("A second factor is needed."),
                cancel
            );
            var ownServer = new KmsFiles(layout).Read()?.Server;
            return [.. (await client.ListKmsServersAsync(cancel)).Select(server => server.Name).Where(name => name != ownServer)];
        }
        catch (Exception refused) when (refused is HsmRefusedException or HsmUnreachableException or RefusalException)
        {
            return null;
        }
    }
}
