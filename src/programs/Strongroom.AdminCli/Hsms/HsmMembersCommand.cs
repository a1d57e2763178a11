using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Certificates;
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
    public static Option<string> Zone { get; } = NewOption.WithDefault("--zone", "availability zone of the new HSM", "ZONE", "b");
    public static Option<string?> RootOfTrust { get; } = RootOfTrustOptions.CreateKindOption("the same as the cluster's other HSMs on this machine");
    public static readonly Argument<string> Hsm = new("HSM") { Description = "HSM id" };

    private static readonly Option<string?> Receipt = new("--receipt")
    {
        Description = "for an HSM on another machine: the receipt that `hsm leave` wrote there",
        HelpName = "FILE",
    };
    private static readonly Option<bool> Resume = new("--resume") { Description = "if the HSM of an interrupted run has already joined, only finish that run" };

    public static Command Create() =>
        ExampleHelp.Group(
            "hsm",
            "Create, delete, restart and list the HSMs of a cluster.",
            "strongroom hsm list",
            [
                DeploymentCommand.Create(
                    "create",
                    "Create another HSM and join it to the cluster, with the same users and keys. Needs an admin, unless the cluster's setting auto-join is on. After an interruption, repeat the command.",
                    "strongroom hsm create --zone b --as admin",
                    AddAsync,
                    [
                        ClusterCommand.Cluster,
                        Zone,
                        RootOfTrust,
                        Resume,
                        .. NewHsmOptions.All,
                        AddressOption.Address,
                        .. RootsOption.All,
                        .. CommandApprovals.Options,
                    ]
                ),
                DeploymentCommand.Create(
                    "delete",
                    "Remove an HSM from its cluster and destroy its copy of the keys. Needs an admin. The other HSMs keep all users and keys. The cluster changes to a new encryption key, which the removed HSM never gets. Its audit log is kept.",
                    "strongroom hsm delete hsm-abcdefghijk",
                    RemoveAsync,
                    [ClusterCommand.Cluster, Hsm, Receipt, .. CommandApprovals.Options]
                ),
                CertificateCommand.CreateHsmCertificate(),
                RestartCommand.Create(),
                SetAddressCommand.Create(),
                ZeroizeCommand.Create(),
                DeploymentCommand.Create(
                    "list",
                    "List the cluster's HSMs with state and address, including those on other machines.",
                    "strongroom hsm list --json",
                    ListAsync,
                    ClusterCommand.Cluster,
                    CommandLineOptions.Json
                ),
                .. EnrollCommands.Create(),
            ]
        );

    private static async Task AddAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var ceremony = RootsOption.Find(parsed, parsed.FindCluster().Cluster);
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        using var approvals = new CommandApprovals(parsed);
        using var clearedOnExit = new ClearedBytes(passphrase);
        var credentials = approvals.AskAdminsIfChosen("to admit the HSM");

        var address = parsed.GetValue(AddressOption.Address);
        var wanted = new NewHsm(parsed.GetValue(RootOfTrust), parsed.GetValue(Zone)!, ceremony, address).WithTypedOptions(parsed);
        var addition = new HsmAddition(layout, new TerminalHsmCommands(), Screen.Progress, TimeProvider.System) { MayOnlyFinish = parsed.GetValue(Resume) };
        await approvals.RunAsync(
            () => addition.AddAsync(parsed.GetValue(ClusterCommand.Cluster), wanted, passphrase, credentials, [.. RootsOption.OptionsToRepeat(parsed)], cancel),
            cancel
        );
    }

    private static async Task RemoveAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var cluster = parsed.FindCluster(); // Refuses an unknown cluster before any password is asked for.
        var id = HsmId.Parse(parsed.GetValue(Hsm)!).Value;
        var removal = new HsmRemoval(layout, Screen.Progress, TimeProvider.System);
        using var approvals = new CommandApprovals(parsed);
        var hasReceipt = parsed.GetValue(Receipt) is not null;
        if (await removal.FindLossWarningAsync(cluster, id, hasReceipt, cancel) is { } warning)
        {
            // Ask only if a person types the passwords. Scripts for 0.11.0 expect no question, even with a terminal.
            if (!approvals.AreTyped)
            {
                Screen.Warning($"Warning: {warning}");
            }
            else if (!Question.Confirm($"{warning}\nRemove it as lost?", noTerminal: ""))
            {
                throw new RefusalException("Nothing was removed.");
            }
        }

        var credentials = approvals.AskAdmins($"to take out {id}");
        await approvals.RunAsync(() => removal.RunAsync(parsed.GetValue(ClusterCommand.Cluster), id, parsed.GetValue(Receipt), credentials, cancel), cancel);
    }

    private static async Task ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var cluster = await new ClusterControl(parsed.Layout()).DescribeAsync(parsed.FindCluster(), cancel);
        if (parsed.WantsJson())
        {
            Results.Print(cluster.Hsms, PrintedJson.Default.HsmDescriptionArray);
        }
        else
        {
            Screen.Table(["HSM", "zone", "address", "state"], cluster.Hsms, RowOf);
            ClusterCommand.ExplainStates(parsed.Layout(), cluster.Hsms);
        }

        if (cluster.IsCutOff)
        {
            LocalCopies.ReportCutOff(cluster.Cluster);
        }
    }

    private static Cell[] RowOf(HsmDescription hsm) =>
        [hsm.Hsm, hsm.Zone, hsm.Address, new(hsm.State.ToText(), hsm.State == CloudHsmState.Active ? Tone.Good : Tone.Bad)];
}
