using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Machines.Moving;
using Strongroom.Deployment.Machines.Recovering;
using Strongroom.Deployment.Machines.Removing;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Machines;

/// <summary><c>strongroom machine</c> changes which machines a cluster has.</summary>
internal static class MachineCommand
{
    private static readonly Option<string> ValidFor = DurationOption.Of(
        "--valid-for",
        "how long machines can apply with the token",
        $"{Invitation.DefaultValidHours}h"
    );
    private static readonly Argument<string[]> Names = new("MACHINE")
    {
        Description = "its name, as `strongroom status` shows it. Name all lost machines together",
        Arity = ArgumentArity.OneOrMore,
    };
    private static readonly Option<bool> Stolen = new("--stolen")
    {
        Description = "somebody else may have the machine; also prints what to replace on clients",
    };
    private static readonly Option<string[]> Off = new("--off")
    {
        Description = "confirms that this lost machine can't start again; once for each",
        HelpName = "MACHINE",
    };

    private static readonly Option<bool> IgnoreBackup = new("--ignore-newer-backup")
    {
        Description = "continue although a backup is newer than this machine's copy, or the backups can't be read",
    };

    private static readonly Option<System.Net.IPAddress?> Address = Clusters.AddressOption.Of(
        "the new IP address, which this machine must already have",
        isRequired: true
    );

    public static Command Create()
    {
        var remove = CommandLineOptions.Command(
            "remove",
            "Take another machine out of the cluster, and replace the keys that it knew. Waits until admins have approved it. After an interruption, repeat the command.",
            "strongroom machine remove a",
            RemoveAsync,
            [CommandLineOptions.Directory, Stolen, MachineOptions.NoWait, .. CommandApprovals.OptionsWithoutWait]
        );
        remove.Add(Names);
        return ExampleHelp.Add(
            new Command("machine", "Invite, restart, move, remove and recover the machines of a cluster.")
            {
                CommandLineOptions.Command(
                    "invite",
                    "Print the command with which other machines apply to join. The token permits nothing else.",
                    "strongroom machine invite",
                    InviteAsync,
                    CommandLineOptions.Directory,
                    ValidFor
                ),
                CommandLineOptions.Command(
                    "restart",
                    "Restart this machine's HSMs and servers with the installed programs and the present settings. The HSMs stay unsealed. `systemctl reload` runs this.",
                    "strongroom machine restart",
                    RestartAsync,
                    CommandLineOptions.Directory
                ),
                CommandLineOptions.Command(
                    "set-address",
                    "Give this machine another IP address, also after it has lost the old one. It keeps its HSM and its KMS server. Waits until admins have approved it. After an interruption, repeat the command.",
                    "strongroom machine set-address --address 10.0.0.23",
                    SetAddressAsync,
                    [CommandLineOptions.Directory, Address, MachineOptions.NoWait, .. CommandApprovals.OptionsWithoutWait]
                ),
                remove,
                CommandLineOptions.Command(
                    "recover",
                    "Continue the cluster with only this machine, after most machines are lost. Their last writes may be lost. Needs admins, as `store accept` does. After an interruption, repeat the command.",
                    "strongroom machine recover --off a --off b --as alice --as bob",
                    RecoverAsync,
                    [CommandLineOptions.Directory, Off, IgnoreBackup, .. CommandApprovals.PasswordOptions]
                ),
            },
            "strongroom machine invite"
        );
    }

    public static async Task InviteAsync(Layout layout, TimeSpan validFor, CancellationToken cancel)
    {
        var line = await new Invitation(layout, MachineList.Require(layout), TimeProvider.System).CreateAsync(validFor, cancel);
        Screen.Line($"On each new machine, until {DateTimeOffset.UtcNow + validFor:u}:");
        Screen.Command(line);
    }

    private static async Task<int> InviteAsync(ParseResult parsed, CancellationToken cancel)
    {
        await InviteAsync(parsed.Layout(), DurationOption.Read(parsed, ValidFor, maxDays: 7), cancel);
        return 0;
    }

    private static async Task<int> RestartAsync(ParseResult parsed, CancellationToken cancel)
    {
        await new MachineRestart(parsed.Layout(), new TerminalHsmCommands(), Screen.Progress) { RestartsAll = true }.RunAsync(cancel);
        return 0;
    }

    private static async Task<int> SetAddressAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed) { ClusterId = MachineList.Find(parsed.Layout())?.Cluster.Cluster };
        await approvals.RunProcedureAsync("to approve the new address", RunAsync, answer: "", cancel);
        return 0;

        Task RunAsync(bool mayWait) =>
            new MachineMove(parsed.Layout(), parsed.GetValue(Address)!, new TerminalHsmCommands(), Screen.Progress)
            {
                Waits = mayWait && !parsed.GetValue(MachineOptions.NoWait),
            }.RunAsync(cancel);
    }

    private static async Task<int> RemoveAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed) { ClusterId = MachineList.Find(parsed.Layout())?.Cluster.Cluster };
        MachineRemoval? removal = null;
        await approvals.RunProcedureAsync("to approve the removal", RunAsync, answer: "", cancel);
        Screen.Line((await MachinesReader.ReadAsync(MachineList.Require(parsed.Layout()), cancel)).Summary);
        return 0;

        Task RunAsync(bool mayWait)
        {
            removal ??= new(parsed.Layout(), [.. parsed.GetValue(Names)!.Distinct()], Screen.Progress, TimeProvider.System)
            {
                IsStolen = parsed.GetValue(Stolen),
                Waits = mayWait && !parsed.GetValue(MachineOptions.NoWait),
            };
            return removal.RunAsync(cancel);
        }
    }

    private static async Task<int> RecoverAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        await new MachineRecovery(parsed.Layout(), parsed.GetValue(Off) ?? [], new TerminalHsmCommands(), Ask, Screen.Progress, TimeProvider.System)
        {
            IgnoresNewerBackup = parsed.GetValue(IgnoreBackup),
            AdminOptions = CommandApprovals.Again(parsed),
        }.RunAsync(cancel);
        return 0;

        WireAdminWord[] Ask() => approvals.AskAdmins("to accept the recovery");
    }
}
