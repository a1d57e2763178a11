using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Setup;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom cluster create</c> creates a cluster and its first HSM, and shows the one-time activation code.</summary>
internal static class CreateClusterCommand
{
    private static readonly Option<string> Mode = NewOption
        .WithDefault("--mode", "the cluster's mode, which can't be changed later", "NON_FIPS|FIPS", "NON_FIPS")
        .AcceptOnlyFromAmong("NON_FIPS", "FIPS");
    private static readonly Option<string?> RootOfTrust = RootOfTrustOptions.CreateKindOption(
        "file, which makes a development cluster, and is refused beside a production cluster"
    );
    private static readonly Option<string> Zone = NewOption.WithDefault("--zone", "availability zone of the HSM", "ZONE", "a");

    public static Command Create() =>
        DeploymentCommand.Create(
            "create",
            "Create a cluster and its first HSM, certify the HSM, and show the one-time activation code. After an interruption, repeat the command.",
            "strongroom cluster create --root-of-trust passphrase --ceremony /media/vault/roots",
            RunAsync,
            [
                ClusterCommand.Cluster,
                Mode,
                RootOfTrust,
                .. NewHsmOptions.All,
                Zone,
                AddressOption.Address,
                .. RootsOption.All,
                .. StoreOption.All,
                CommandLineOptions.Json,
            ]
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var ceremony = RootsOption.Find(parsed, isForNewCluster: true);
        using var heldLock = await HsmChanges.BeginAsync(layout, Screen.Progress, TimeProvider.System, cancel);
        var cluster = ChooseCluster(parsed);
        var etcd = StoreOption.Find(parsed);
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        var rootOfTrust = parsed.GetValue(RootOfTrust) ?? RootsOfTrust.InFile;
        var address = parsed.GetValue(AddressOption.Address);
        var firstHsm = new NewHsm(rootOfTrust, parsed.GetValue(Zone)!, ceremony, address, etcd?.StoreOf(cluster.Id))
        {
            Mark = UnfinishedCommand.ClusterCreate,
        }.WithTypedOptions(parsed);
        var commandToContinue = OwnCommand.In(layout, "cluster create", ["--cluster", cluster.Cluster, .. RootsOption.OptionsToRepeat(parsed)]);
        var provisioner = new HsmProvisioner(layout, new TerminalHsmCommands(), Screen.Progress, TimeProvider.System);
        var choices = new UnclaimedCluster(cluster, firstHsm, commandToContinue, passphrase);
        var setup = new ClusterSetup(layout, choices, provisioner, Screen.Progress, TimeProvider.System);
        await setup.RunAsync(cancel);
        var created = setup.Created!;
        Print(parsed, created);

        // Remove the "unfinished" mark last, because the user must first have seen the activation code.
        new HsmStateFolders(layout).Unmark(HsmId.Parse(created.Hsm), UnfinishedCommand.ClusterCreate);
    }

    private static DeployedCluster ChooseCluster(ParseResult parsed)
    {
        if (parsed.GetValue(ClusterCommand.Cluster) is { } id)
        {
            return new ClusterControl(parsed.Layout()).Find(id);
        }

        if (UnclaimedCluster.FindUnfinished(parsed.Layout()) is { } unfinished)
        {
            Screen.Note($"An earlier run did not finish creating {unfinished.Cluster}. This run continues it if possible.");
            return unfinished;
        }

        return ClusterControl.New(parsed.GetValue(Mode)!, TimeProvider.System);
    }

    private static void Print(ParseResult parsed, CreatedCluster created)
    {
        if (parsed.WantsJson())
        {
            Results.Print(created, PrintedJson.Default.CreatedCluster);
            return;
        }

        Screen.Done($"{created.Cluster} is created in {created.Hsm}");
        Screen.Line($"Activation code, shown this once: {created.ActivationCode}");
        Screen.Line("Next, have your CA sign the cluster's request:");
        Screen.Command(OwnCommand.In(parsed.Layout(), "cluster csr show", "--cluster", created.Cluster, "--out", "cluster.csr"));
    }
}
