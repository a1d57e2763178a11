using System.Net;
using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Hsms.Restarting;

namespace Strongroom.AdminCli.Clusters;

/// <summary>
/// <c>strongroom hsm set-address</c> moves an HSM to another address of this machine, and updates the configuration of the clients on this machine.
/// </summary>
internal static class SetAddressCommand
{
    private static readonly Argument<string?> Hsm = new("HSM")
    {
        Description = "HSM id; not needed if the cluster has one HSM on this machine",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Option<IPAddress?> Address = AddressOption.WithDescription("the HSM's new IP address on this machine", isRequired: true);

    public static Command Create() =>
        DeploymentCommand.Create(
            "set-address",
            "Change the address of an HSM of this machine. A running HSM is restarted. If it has a passphrase, strongroom-hsm asks for it. The clients of this machine and the CloudHSM API then use the new address. After an interruption, repeat the command.",
            "strongroom hsm set-address hsm-abcdefghijk --address 192.0.2.10",
            RunAsync,
            ClusterCommand.Cluster,
            Hsm,
            Address
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var restart = new HsmRestart(parsed.Layout(), new TerminalHsmCommands(), Screen.Progress, TimeProvider.System, status => StatusCommand.Show(status));
        return await restart.SetAddressAsync(parsed.GetValue(ClusterCommand.Cluster), parsed.GetValue(Hsm), parsed.GetValue(Address)!, cancel) ? 0 : 1;
    }
}
