using System.Text.Json;
using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Setup;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom cluster create</c> creates a cluster and its first HSM, and shows the one-time activation code.</summary>
internal static class CreateClusterCommand
{
    private static readonly Option<string> Mode = OneOf("--mode", "the cluster's mode, which can't be changed later", "NON_FIPS", "FIPS");
    private static readonly Option<string?> RootOfTrust = RootOfTrustOptions.Kind("file, which is only for development");
    private static readonly Option<string> Zone = new("--zone")
    {
        Description = "availability zone of the HSM",
        HelpName = "ZONE",
        DefaultValueFactory = _ => "a",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "create",
            "Create a cluster and its first HSM, certify the HSM, and show the one-time activation code. With --cluster, continue an interrupted creation.",
            "strongroom cluster create --root-of-trust passphrase --ceremony /media/vault/roots",
            RunAsync,
            [
                CommandLineOptions.Directory,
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

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        var ceremony = RootsOption.Find(parsed, isForNewCluster: true);
        using var heldLock = await HsmChanges.BeginAsync(layout, Screen.Progress, TimeProvider.System, cancel);
        var cluster = parsed.GetValue(ClusterCommand.Cluster) is { } id ? clusters.Find(id) : ClusterControl.New(parsed.GetValue(Mode)!, TimeProvider.System);
        var etcd = StoreOption.Find(parsed);
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        var wanted = new NewHsm(
            parsed.GetValue(RootOfTrust) ?? RootsOfTrust.InFile,
            parsed.GetValue(Zone)!,
            ceremony,
            parsed.GetValue(AddressOption.Address),
            etcd?.StoreOf(cluster.Id)
        )
        {
            Options = NewHsmOptions.Given(parsed),
            Given = NewHsmOptions.ListTyped(parsed),
        };
        var again = OwnCommand.In(layout, "cluster create", ["--cluster", cluster.Cluster, .. RootsOption.Again(parsed)]);
        var provisioner = new HsmProvisioner(layout, new TerminalHsmCommands(), Screen.Progress, TimeProvider.System);
        var setup = new ClusterSetup(layout, new UnclaimedCluster(cluster, wanted, again, passphrase), provisioner, Screen.Progress, TimeProvider.System);
        await setup.RunAsync(cancel);
        var created = setup.Created!;
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(created, PrintedJson.Default.CreatedCluster));
            return 0;
        }

        Screen.Done($"{created.Cluster} is created in {created.Hsm}");
        Screen.Line($"Activation code, shown this once: {created.ActivationCode}");
        Screen.Line("Next, have your CA sign the cluster's request:");
        Screen.Command(OwnCommand.In(layout, "cluster csr", "--cluster", created.Cluster, "--out", "cluster.csr"));
        return 0;
    }

    private static Option<string> OneOf(string name, string description, string usual, string other)
    {
        var option = new Option<string>(name)
        {
            Description = description,
            HelpName = $"{usual}|{other}",
            DefaultValueFactory = _ => usual,
        };
        return option.AcceptOnlyFromAmong(usual, other);
    }
}
