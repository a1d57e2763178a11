using System.CommandLine;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.ControlPlane.Clusters;
using Strongroom.ControlPlane.Deployment;
using Strongroom.ControlPlane.Supervision;
using Strongroom.Files;
using Strongroom.Server.Clusters;
using Strongroom.Server.Terminal;
using Strongroom.Wire;

namespace Strongroom.Server.Stores;

/// <summary><c>strongroom store</c> lets admins accept a cluster's store that an HSM refuses to serve.</summary>
internal static class StoreCommand
{
    private static readonly TimeSpan FollowsWithin = TimeSpan.FromSeconds(20);

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("store", "Accept a store that an HSM refuses to serve.")
            {
                CommandLineOptions.Command(
                    "accept",
                    "Accept a store that is older than its HSM remembers (after a loss or a restore), or continue without its damaged records. Needs an admin, or the cluster's quorum of admins. A new epoch begins, and the audit log records who accepted what. Keys, users and changes that are not in the store are lost.",
                    "strongroom store accept --as admin --as-password-file admin-password",
                    AcceptAsync,
                    [CommandLineOptions.Directory, ClusterCommand.Cluster, .. AdminWordsInput.Options]
                ),
            },
            "strongroom store accept"
        );

    private static async Task<int> AcceptAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(parsed.GetValue(ClusterCommand.Cluster));
        var isDecided = false;
        foreach (var hsm in clusters.Hsms(cluster))
        {
            var described = await LookAsync(clusters, hsm, isDecided, cancel).ConfigureAwait(false);
            if ((HsmState)described.State != HsmState.Unaccepted)
            {
                Screen.Line(isDecided ? $"{hsm.Hsm}: follows this decision." : $"{hsm.Hsm}: there is nothing to accept.");
                continue;
            }

            Screen.Line($"{hsm.Hsm}: {described.Cause}");
            var words = new List<WireAdminWord>();
            try
            {
                AdminWordsInput.Read(parsed, words, "to accept this");
                var accepted = await clusters.AcceptStoreAsync(hsm, [.. words], cancel).ConfigureAwait(false);
                Screen.Done(
                    $"accepted as it was at epoch {accepted.Epoch}, sequence {accepted.Sequence}; epoch {accepted.NewEpoch} has begun, and {hsm.Hsm} serves"
                );
                isDecided = true;
            }
            catch (HsmRefusedException)
            {
                if ((HsmState)(await clusters.DescribeHsmAsync(hsm, cancel).ConfigureAwait(false)).State == HsmState.Unaccepted)
                {
                    throw;
                }

                Screen.Line($"{hsm.Hsm}: was accepted meanwhile, by another command.");
            }
            finally
            {
                AdminWordsInput.Wipe(words);
            }
        }

        // This also starts the KMS again. It is done even if there was nothing to accept, because an earlier run may have been interrupted here.
        await new SupervisorControl(layout).StartAsync(cancel).ConfigureAwait(false);
        await ShellHint.ShowAsync(layout, cluster, cancel).ConfigureAwait(false);
        return 0;
    }

    // After the admins have accepted the store, the cluster's other HSMs continue by themselves within seconds. This waits for them.
    private static async Task<DescribeHsmReply> LookAsync(ClusterControl clusters, HsmRecord hsm, bool isDecided, CancellationToken cancel)
    {
        for (var patience = new Patience(FollowsWithin); ; await patience.PauseAsync(cancel).ConfigureAwait(false))
        {
            var described = await clusters.DescribeHsmAsync(hsm, cancel).ConfigureAwait(false);
            if (!isDecided || (HsmState)described.State != HsmState.Unaccepted || patience.IsOver)
            {
                return described;
            }
        }
    }
}
