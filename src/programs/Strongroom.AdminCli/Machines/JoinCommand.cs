using System.Net;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Init;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;

namespace Strongroom.AdminCli.Machines;

/// <summary><c>strongroom join</c> makes this machine a part of a cluster.</summary>
internal static class JoinCommand
{
    private static readonly Argument<string> Inviter = new("ADDRESS") { Description = "IP address of the machine that has printed the token" };
    private static readonly Option<string> Token = NewOption.Required("--token", "from `strongroom machine invite`", "TOKEN");
    private static readonly Option<string> Zone = NewOption.Required("--zone", "availability zone of this machine", "ZONE");
    private static readonly Option<string?> RootOfTrust = RootOfTrustOptions.CreateKindOption("that of the inviting machine");
    private static readonly Option<IPAddress?> Address = AddressOption.WithDescription(
        "IP address of this machine (default: the one from which it reaches the inviting machine)"
    );

    public static Command Create() =>
        DeploymentCommand.Create(
            "join",
            "Add this machine to a cluster, with an HSM, a member of etcd, the servers and backups. Waits until admins have approved it. After an interruption, repeat the command.",
            "strongroom join 10.0.0.11 --zone b --token SR1-…",
            RunAsync,
            [Token, Zone, MachineOptions.Name, Address, RootOfTrust, .. NewHsmOptions.All, MachineOptions.NoWait, Inviter]
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var inviter = AddressOption.Parse(parsed.GetValue(Inviter));
        var wanted = new NewHsm(parsed.GetValue(RootOfTrust), parsed.GetValue(Zone)!, layout.Ceremony, parsed.GetValue(Address)).WithTypedOptions(parsed);
        var token = JoinToken.Parse(parsed.GetValue(Token)!);
        var name = MachineOptions.ChooseName(parsed);
        var commands = new TerminalHsmCommands();
        await new MachineJoin(layout, inviter, token, name, wanted, commands, Screen.Progress, TimeProvider.System)
        {
            Waits = !parsed.GetValue(MachineOptions.NoWait),
        }.RunAsync(cancel);
        ServiceHandOver.ShowIfNeeded(layout, "run this machine, also after a restart");

        Screen.Line((await MachinesReader.ReadAsync(MachineList.Require(layout), cancel)).Summary);
    }
}
