using System.CommandLine;
using System.Globalization;
using System.Text.RegularExpressions;
using Strongroom.AdminCli.Backups;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Kms;
using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Terminal;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Supervision;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Stores;

/// <summary><c>strongroom store</c> lets admins accept a cluster's store that an HSM refuses to serve, and the older records of its KMS.</summary>
internal static partial class StoreCommand
{
    private const string Purpose = "to accept this";
    private static readonly TimeSpan FollowsWithin = TimeSpan.FromSeconds(20);

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("store", "Accept a store that an HSM refuses to serve.")
            {
                CommandLineOptions.Command(
                    "accept",
                    "Accept a store that is older than its HSM remembers (after a loss or a restore), or continue without its damaged records. Also accepts older records of the cluster's KMS. Needs an admin, or the cluster's quorum of admins. A new epoch begins, and the audit log records who accepted what. Keys, users and changes that are not in the store are lost. Succeeds only if the HSMs and the KMS then serve.",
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
        var words = new List<WireAdminWord>();
        try
        {
            var isDecided = await AcceptAtHsmsAsync(layout, cluster, WordsForHsms, cancel);
            if (new KmsInBackups(layout).WaitingCluster != cluster.Cluster)
            {
                new BegunRestore(layout, cluster.Cluster).End();
            }

            // This also starts the KMS again. It is done even if there was nothing to accept, because an earlier run may have been interrupted here.
            await new SupervisorControl(layout).StartAsync(cancel);

            // An HSM that served during the acceptance fails at the new epoch, and gets its key when the supervisor has restarted it.
            var hsms = await LookAsync(layout, cluster, hsm => IsStarting(hsm) || (isDecided && hsm is { State: HsmRunState.Failed, IsSupervised: true }), cancel);
            var failed = Array.FindAll(hsms, hsm => !Serves(hsm));
            foreach (var hsm in failed)
            {
                Screen.Warning($"{hsm.Hsm} is {hsm.State.ToText()}{(hsm.Cause.Length > 0 ? $": {hsm.Cause}" : "")}");
            }

            if (failed.Length < hsms.Length && new KmsFiles(layout).Read()?.Cluster == cluster.Cluster && new EndpointFiles(layout).Exist)
            {
                // A signature for the cluster's store is wrong for the KMS's statement, and would count like a wrong password.
                await KmsReturn.AwaitAsync(
                    layout,
                    statement =>
                        clusters.ApproveRepairAsync(cluster, statement, [.. Words().Select(word => isDecided ? word with { Signature = null } : word)], cancel),
                    cancel
                );
                if (isDecided)
                {
                    Screen.Note("KMS servers that were withdrawn after this store was copied are enrolled again. `strongroom kms servers` lists all.");
                }
            }

            if (failed is [var first, ..])
            {
                throw new RefusalException($"{first.Hsm} does not serve.", NextCommand.For(layout.Root, first) is { Length: > 0 } next ? next : null);
            }
        }
        finally
        {
            AdminWordsInput.Wipe(words);
        }

        await ShellHint.ShowAsync(layout, cluster, cancel);
        BackupFindings.WarnOfFaults(layout, cluster, Screen.Progress, TimeProvider.System);
        return 0;

        // The KMS opens its records as soon as an HSM serves, so it is told before.
        WireAdminWord[] WordsForHsms()
        {
            var given = Words();
            KmsReturn.Announce(layout, cluster);
            return given;
        }

        // The admins are asked only once, and only if there is something to accept.
        WireAdminWord[] Words()
        {
            if (words.Count == 0)
            {
                AdminWordsInput.Read(parsed, words, Purpose);
            }

            return [.. words];
        }
    }

    // Returns whether the admins have accepted a store. The HSM that has seen the most decides first, because it knows the newest members and
    // the epoch numbers that are already used. The others then continue by themselves within seconds.
    private static async Task<bool> AcceptAtHsmsAsync(Layout layout, DeployedCluster cluster, Func<WireAdminWord[]> words, CancellationToken cancel)
    {
        var found = await LookAsync(layout, cluster, IsStarting, cancel);
        foreach (var hsm in found.Where(Serves))
        {
            Screen.Line($"{hsm.Hsm}: there is nothing to accept.");
        }

        var isDecided = false;
        foreach (var id in found.Where(IsUnaccepted).OrderByDescending(AnchorOf).Select(hsm => hsm.Hsm))
        {
            var now = await LookAsync(layout, cluster, one => isDecided && one.Hsm == id && IsUnaccepted(one), cancel);
            var hsm = now.First(one => one.Hsm == id);
            if (IsUnaccepted(hsm))
            {
                Screen.Line($"{id}: {hsm.Cause}");
                await AcceptAtAsync(new ClusterControl(layout), cluster, id, words(), cancel);
                isDecided = true;
            }
            else if (Serves(hsm))
            {
                Screen.Line($"{id}: follows this decision.");
            }
        }

        return isDecided;
    }

    private static async Task AcceptAtAsync(ClusterControl clusters, DeployedCluster cluster, string id, WireAdminWord[] words, CancellationToken cancel)
    {
        var hsm = clusters.Hsms(cluster).First(one => one.Hsm == id);
        try
        {
            var accepted = await clusters.AcceptStoreAsync(hsm, words, cancel);
            Screen.Done($"accepted as it was at epoch {accepted.Epoch}, sequence {accepted.Sequence}; epoch {accepted.NewEpoch} has begun, and {id} serves");
        }
        catch (HsmRefusedException)
        {
            if ((HsmState)(await clusters.DescribeHsmAsync(hsm, cancel)).State is not (HsmState.Active or HsmState.Initialized))
            {
                throw;
            }

            Screen.Line($"{id}: was accepted meanwhile, by another command.");
        }
    }

    // Returns the cluster's HSMs of this machine. Waits for some time while one of them is about to change its state.
    private static async Task<HsmStatus[]> LookAsync(Layout layout, DeployedCluster cluster, Predicate<HsmStatus> isChanging, CancellationToken cancel)
    {
        for (var poll = new PollTimer(FollowsWithin); ; await poll.PauseAsync(cancel))
        {
            var status = await new StatusReader(layout).ReadHsmsAsync(cancel);
            var hsms = Array.FindAll(status.Hsms, hsm => hsm.Cluster == cluster.Cluster);
            if (!Array.Exists(hsms, isChanging) || poll.IsOver)
            {
                return hsms;
            }
        }
    }

    private static bool Serves(HsmStatus hsm) => hsm.IsServing || hsm.State == HsmRunState.Initialized;

    private static bool IsUnaccepted(HsmStatus hsm) => hsm.State == HsmRunState.Unaccepted;

    private static bool IsStarting(HsmStatus hsm) =>
        hsm.State switch
        {
            HsmRunState.Down => hsm.IsSupervised,
            HsmRunState.Starting => true,
            HsmRunState.Sealed => hsm.RootOfTrust == HsmStatus.KeyInFile, // it waits for its store
            HsmRunState.Active => !hsm.IsServing,
            _ => false,
        };

    // An HSM that does not serve reports its anchor only in this text.
    private static (ulong Epoch, ulong Sequence) AnchorOf(HsmStatus hsm) =>
        AnchorText().Match(hsm.Cause) is { Success: true, Groups: var groups }
            ? (ulong.Parse(groups[1].Value, CultureInfo.InvariantCulture), ulong.Parse(groups[2].Value, CultureInfo.InvariantCulture))
            : default;

    [GeneratedRegex(@"anchor is at epoch (\d{1,19}), sequence (\d{1,19})")]
    private static partial Regex AnchorText();
}
