using System.Security.Cryptography;
using System.Text.Json;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Hsms.Removing;

namespace Strongroom.AdminCli.Hsms;

/// <summary><c>strongroom hsm</c> manages the HSMs of an active cluster.</summary>
internal static class HsmMembersCommand
{
    public static Option<string> Zone { get; } =
        new("--zone")
        {
            Description = "availability zone of the new HSM",
            HelpName = "ZONE",
            DefaultValueFactory = _ => "b",
        };
    public static Option<string?> RootOfTrust { get; } = RootOfTrustOptions.Kind("the same as the cluster's other HSMs on this machine");
    private static readonly Option<string> Hsm = new("--hsm")
    {
        Description = "HSM id",
        HelpName = "HSM",
        Required = true,
    };

    private static readonly Option<string?> Receipt = new("--receipt")
    {
        Description = "for an HSM on another machine: the receipt that `hsm host leave` wrote there",
        HelpName = "FILE",
    };

    public static Command Create()
    {
        var command = new Command("hsm", "Add, remove, restart and list the HSMs of a cluster.")
        {
            CommandLineOptions.Command(
                "add",
                "Create another HSM and join it to the cluster, with the same users and keys. Needs an admin, unless the cluster's setting auto-join is on. After an interruption, repeat the command.",
                "strongroom hsm add --zone b --as admin",
                AddAsync,
                [
                    CommandLineOptions.Directory,
                    ClusterCommand.Cluster,
                    Zone,
                    RootOfTrust,
                    .. NewHsmOptions.All,
                    AddressOption.Address,
                    .. RootsOption.All,
                    .. CommandApprovals.Options,
                ]
            ),
            CommandLineOptions.Command(
                "remove",
                "Remove an HSM from its cluster and destroy its copy of the keys. Needs an admin. The other HSMs keep all users and keys. The cluster changes to a new encryption key, which the removed HSM never gets. Its audit log is kept.",
                "strongroom hsm remove --hsm hsm-abcdefghijk",
                RemoveAsync,
                [CommandLineOptions.Directory, ClusterCommand.Cluster, Hsm, Receipt, .. CommandApprovals.Options]
            ),
            HostCommand.Create(),
            RestartCommand.Create(),
            SetAddressCommand.Create(),
            SetRootOfTrustCommand.Create(),
            ZeroizeCommand.Create(),
            CommandLineOptions.Command(
                "list",
                "List the cluster's HSMs with state and address, including those on other machines.",
                "strongroom hsm list --json",
                ListAsync,
                CommandLineOptions.Directory,
                ClusterCommand.Cluster,
                CommandLineOptions.Json
            ),
        };
        return ExampleHelp.Add(command, "strongroom hsm list");
    }

    private static async Task<int> AddAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var ceremony = RootsOption.Find(parsed, new ClusterControl(layout).Find(parsed.GetValue(ClusterCommand.Cluster)).Cluster);
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        using var approvals = new CommandApprovals(parsed);
        try
        {
            var credentials = approvals.AskAdminsIfChosen("to admit the HSM");

            var wanted = new NewHsm(parsed.GetValue(RootOfTrust), parsed.GetValue(Zone)!, ceremony, parsed.GetValue(AddressOption.Address))
            {
                Options = NewHsmOptions.Given(parsed),
                Given = NewHsmOptions.ListTyped(parsed),
            };
            var addition = new HsmAddition(layout, new TerminalHsmCommands(), Screen.Progress, TimeProvider.System);
            await approvals.RunAsync(
                () => addition.AddAsync(parsed.GetValue(ClusterCommand.Cluster), wanted, passphrase, credentials, [.. RootsOption.Again(parsed)], cancel),
                cancel
            );
            return 0;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(passphrase);
        }
    }

    private static async Task<int> RemoveAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        _ = new ClusterControl(layout).Find(parsed.GetValue(ClusterCommand.Cluster));
        var id = HsmId.Parse(parsed.GetValue(Hsm)!).Value;
        using var approvals = new CommandApprovals(parsed);
        var credentials = approvals.AskAdmins($"to take out {id}");
        var removal = new HsmRemoval(layout, Screen.Progress, TimeProvider.System);
        await approvals.RunAsync(() => removal.RunAsync(parsed.GetValue(ClusterCommand.Cluster), id, parsed.GetValue(Receipt), credentials, cancel), cancel);
        return 0;
    }

    private static async Task<int> ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var clusters = new ClusterControl(parsed.Layout());
        var described = await clusters.DescribeAsync(clusters.Find(parsed.GetValue(ClusterCommand.Cluster)), cancel);
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(described.Hsms, PrintedJson.Default.HsmDescriptionArray));
            return 0;
        }

        Screen.Table(
            ["HSM", "zone", "address", "state"],
            [
                .. described.Hsms.Select(hsm =>
                    new Cell[] { hsm.Hsm, hsm.Zone, hsm.Address, new(hsm.State.ToText(), hsm.State == CloudHsmState.Active ? Tone.Good : Tone.Bad) }
                ),
            ]
        );
        foreach (var hsm in described.Hsms.Where(hsm => hsm.Cause.Length > 0))
        {
            Screen.Line($"{hsm.Hsm}: {hsm.Cause}");
        }

        return 0;
    }
}
