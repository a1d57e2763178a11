using System.CommandLine;
using System.Net;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;

namespace Strongroom.AdminCli.Clusters;

/// <summary>
/// <c>strongroom hsm set-address</c> moves an HSM to another address of this machine, and updates the configuration of the clients on this machine.
/// </summary>
internal static class SetAddressCommand
{
    private static readonly Option<string?> Hsm = new("--hsm")
    {
        Description = "HSM id; not needed if the cluster has one HSM on this machine",
        HelpName = "HSM",
    };
    private static readonly Option<IPAddress?> Address = AddressOption.Of("the HSM's new IP address on this machine", isRequired: true);

    public static Command Create() =>
        CommandLineOptions.Command(
            "set-address",
            "Change the address of an HSM of this machine. A running HSM is restarted. If it has a passphrase, strongroom-hsm asks for it. The clients of this machine and the CloudHSM API then use the new address. After an interruption, repeat the command.",
            "strongroom hsm set-address --hsm hsm-abcdefghijk --address 192.0.2.10",
            RunAsync,
            CommandLineOptions.Directory,
            ClusterCommand.Cluster,
            Hsm,
            Address
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        using var turn = await HsmChanges.BeginAsync(layout, Screen.Progress, cancel);
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(parsed.GetValue(ClusterCommand.Cluster));
        var hsm = Find(clusters.Hsms(cluster), cluster, parsed.GetValue(Hsm), OwnCommand.In(layout, "hsm list", "--cluster", cluster.Cluster));
        var address = parsed.GetValue(Address)!;
        var addresses = new HsmAddresses(layout);
        var status = await new StatusReader(layout).ReadHsmsAsync(cancel);
        var seen = status.Hsms.Single(one => one.Hsm == hsm.Hsm);
        var runs = status.SupervisorPid != 0 || seen.State != HsmRunState.Down;
        if (runs && seen.Address != address.ToString())
        {
            await RestartCommand.RequireOthersAsync(layout, cluster, hsm, cancel);
        }

        addresses.Set(hsm, address);
        if (!runs)
        {
            addresses.Follow(new Dictionary<string, string> { [hsm.Hsm] = address.ToString() });
            Screen.Done($"{hsm.Hsm} will serve at {address}. Nothing runs in {layout.Root} now. To start it:");
            Screen.Command(OwnCommand.In(layout, "up"));
            return 0;
        }

        if (seen.State != HsmRunState.Down && seen.Address == address.ToString())
        {
            addresses.Follow(new Dictionary<string, string> { [hsm.Hsm] = address.ToString() });
            Screen.Done($"{hsm.Hsm} serves at {address} already");
            return 0;
        }

        var exitCode = await RestartCommand.StartAnewAsync(layout, cluster, hsm, cancel);
        if (exitCode == 0 && !IPAddress.IsLoopback(address))
        {
            var all = string.Join(' ', (await clusters.DescribeAsync(cluster, cancel)).Hsms.Select(one => one.Address));
            Screen.Line("The clients of this machine know the new address. On other machines, configure them:");
            Screen.Command($"configure-cli -a {all}");
            Screen.Command($"configure-pkcs11 -a {all}");
        }

        return exitCode;
    }

    private static HsmRecord Find(HsmRecord[] hsms, DeployedCluster cluster, string? id, string list) =>
        id is null
            ? hsms is [var only]
                ? only
                : throw new RefusalException($"{cluster.Cluster} has {hsms.Length} HSMs on this machine. Name one with --hsm.", list)
            : Array.Find(hsms, hsm => hsm.Hsm == HsmId.Parse(id).Value)
                ?? throw new RefusalException($"{cluster.Cluster} has no HSM {id} on this machine.", list);
}
