using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Status;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Backups;

/// <summary><c>strongroom store</c> lets admins accept a cluster's store that an HSM refuses to serve, and the older records of its KMS.</summary>
internal static class StoreCommand
{
    public static Command Create() =>
        ExampleHelp.Add(
            new Command("store", "Accept a store that an HSM refuses to serve.")
            {
                CommandLineOptions.Command(
                    "accept",
                    "Accept a store that is older than its HSM remembers (after a loss or a restore), or continue without its damaged records. Also accepts older records of the cluster's KMS. Needs an admin, or the cluster's quorum of admins. A new epoch begins, and the audit log records who accepted what. Keys, users and changes that are not in the store are lost. Succeeds only if the HSMs and the KMS then serve.",
                    "strongroom store accept --as admin --as-password-file admin-password",
                    AcceptAsync,
                    [CommandLineOptions.Directory, ClusterCommand.Cluster, .. AdminCredentialsInput.Options]
                ),
            },
            "strongroom store accept"
        );

    private static Task<int> AcceptAsync(ParseResult parsed, CancellationToken cancel) => AcceptAsync(parsed, parsed.GetValue(ClusterCommand.Cluster), cancel);

    public static async Task<int> AcceptAsync(ParseResult parsed, string? id, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var cluster = new ClusterControl(layout).Find(id);
        var credentials = new List<WireAdminWord>();
        try
        {
            await new StoreAcceptance(layout, cluster, Words, Screen.Progress, TimeProvider.System).RunAsync(cancel);
        }
        finally
        {
            AdminCredentialsInput.Wipe(credentials);
        }

        await ShellHint.ShowAsync(layout, cluster, cancel);
        BackupFindings.WarnOfFaults(layout, cluster, Screen.Progress, TimeProvider.System);
        return 0;

        // The admins are asked only once, and only if there is something to accept.
        WireAdminWord[] Words()
        {
            if (credentials.Count == 0)
            {
                AdminCredentialsInput.Read(parsed, credentials, "to accept this");
            }

            return [.. credentials];
        }
    }
}
