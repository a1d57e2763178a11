using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Setup;
using Strongroom.Deployment.Setup.Development;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Quickstart;

/// <summary>
/// <c>strongroom quickstart</c> sets up a deployment, signs with a key in an HSM, and verifies the signature with
/// OpenSSL. It skips all steps that are already done.
/// </summary>
internal static class QuickstartCommand
{
    public const string Name = "quickstart";

    private static readonly Option<string> Mode = NewOption
        .WithDefault("--mode", "the cluster's mode, which can't be changed later: NON_FIPS or FIPS", "MODE", "NON_FIPS")
        .AcceptOnlyFromAmong("NON_FIPS", "FIPS");

    private static readonly Option<int> Hsms = NewOption.WithDefault(
        "--hsms",
        "number of HSMs in the cluster, in zones a, b, c …; existing HSMs are kept",
        "N",
        1
    );

    private static readonly Option<bool> Verbose = new("--verbose", "-v")
    {
        Description = "show every command that runs; DIR/quickstart.log always contains them",
    };

    public static Command Create() =>
        DeploymentCommand.Create(
            Name,
            "Create a development cluster on this machine: one HSM, a crypto user, a first signing key and a KMS. You can repeat the command at any time; finished steps are kept.",
            "strongroom quickstart --dir .strongroom",
            RunAsync,
            Mode,
            Hsms,
            StoreOption.Store,
            Verbose
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var hsmCount = parsed.GetValue(Hsms);
        if (hsmCount is < 1 or > ClusterLimits.MaxHsms)
        {
            throw new RefusalException($"A cluster has 1 to {ClusterLimits.MaxHsms} HSMs, not {hsmCount}.");
        }

        DevelopmentMode.RequireOff(layout);
        layout.Create();
        Screen.Heading($"Strongroom in {layout.Root}");
        var wantsEtcd = StoreOption.IsChosen(parsed) ? StoreOption.IsEtcd(parsed) : (bool?)null;
        await using (var choices = new QuickstartSetup(layout, parsed.GetValue(Mode)!, hsmCount, wantsEtcd, parsed.GetValue(Verbose)))
        {
            var provisioner = new HsmProvisioner(layout, new TerminalHsmCommands(), Screen.Progress, TimeProvider.System);
            await new ClusterSetup(layout, choices, provisioner, Screen.Progress, TimeProvider.System).RunAsync(cancel);
        }

        ShowNextSteps(layout);
    }

    private static void ShowNextSteps(Layout layout)
    {
        var console = new ConsoleFiles(layout).Read();
        if (console is not null)
        {
            Screen.Done($"the web console is at {console.PublicAddress}");
        }

        Screen.Line();
        Screen.Heading("Next");
        Screen.Command($". {ShellWord.Quote(layout.EnvironmentFile)}");
        Screen.Command("pkcs11-tool --module \"$STRONGROOM_PKCS11_MODULE\" --login --pin env:STRONGROOM_PIN --list-objects");
        Screen.Command(OwnCommand.In(layout, console is null ? "console enable" : "console"));
        Screen.Line();
        Screen.Line($"The passwords are in {layout.Customer}. The commands that ran are in {layout.QuickstartLog}.");
        Screen.Line($"To stop everything, run: {OwnCommand.In(layout, "stop")}");
        Screen.Warning(
            "This is a development set-up: the identity CAs, your CA and all passwords are stored on this machine, and the HSM unseals itself from a file beside its data."
        );
    }
}
