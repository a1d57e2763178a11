using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Status;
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
    private static readonly Option<string> ValidFor = NewOption.WithDefault(
        "--valid-for",
        "how long machines can apply with the token",
        "TIME",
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

    private static readonly Option<bool> Yes = new("--yes") { Description = "do not ask if the HSM can't check the passwords first, as when it is sealed" };

    private static readonly Argument<System.Net.IPAddress?> Address = new("ADDRESS")
    {
        Description = "the new IP address, which this machine must already have",
        CustomParser = Clusters.AddressOption.ParseArgument,
    };

    public static Command Create() =>
        ExampleHelp.Group(
            "machine",
            "Invite, list, restart, move, delete and recover the machines of a cluster.",
            DeploymentCommand.Create(
                "invite",
                "Print the command with which other machines apply to join. The token permits nothing else.",
                "strongroom machine invite",
                InviteAsync,
                ValidFor
            ),
            DeploymentCommand.Create(
                "list",
                "List the cluster's machines, and the state of each.",
                "strongroom machine list",
                ListAsync,
                CommandLineOptions.Json
            ),
            DeploymentCommand.Create(
                "restart",
                "Restart this machine's HSMs and servers with the installed programs and the present settings. The HSMs stay unsealed. `systemctl reload` runs this.",
                "strongroom machine restart",
                RestartAsync
            ),
            DeploymentCommand.Create(
                "set-address",
                "Give this machine another IP address, also after it has lost the old one. It keeps its HSM and its KMS server. Waits until admins have approved it. After an interruption, repeat the command.",
                "strongroom machine set-address 10.0.0.23",
                SetAddressAsync,
                [Address, MachineOptions.NoWait, .. CommandApprovals.OptionsWithoutWait]
            ),
            DeploymentCommand.Create(
                "delete",
                "Take another machine out of the cluster, and replace the keys that it knew. Waits until admins have approved it. After an interruption, repeat the command.",
                "strongroom machine delete a",
                RemoveAsync,
                [Stolen, MachineOptions.NoWait, .. CommandApprovals.OptionsWithoutWait, Names]
            ),
            DeploymentCommand.Create(
                "recover",
                "Continue the cluster with only this machine, after most machines are lost. Their last writes may be lost. Needs admins, as `store accept` does. After an interruption, repeat the command.",
                "strongroom machine recover --off a --off b --as alice --as bob",
                RecoverAsync,
                [Off, IgnoreBackup, Yes, .. CommandApprovals.PasswordOptions]
            )
        );

    public static async Task InviteAsync(Layout layout, TimeSpan validFor, CancellationToken cancel)
    {
        var joinCommand = await new Invitation(layout, MachineList.Require(layout), TimeProvider.System).CreateAsync(validFor, cancel);
        Screen.Line($"On each new machine, until {DateTimeOffset.UtcNow + validFor:u}:");
        Screen.Command(joinCommand);
    }

    private static Task InviteAsync(ParseResult parsed, CancellationToken cancel) =>
        InviteAsync(parsed.Layout(), DurationOption.Read(parsed, ValidFor, maxDays: 7), cancel);

    private static async Task ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var status = await MachinesReader.ReadAsync(MachineList.Require(parsed.Layout()), cancel);
        static Cell[] RowOf(MachineStatus machine) => [.. MachineTable.RowOf(machine), new(machine.Trouble ?? "", Tone.Bad)];
        Results.Print(parsed, [.. MachineTable.Headings, "fault"], status.Machines, RowOf);
        foreach (var silent in status.Machines.Where(machine => machine.Hsm == MachineStatus.Silent))
        {
            Answer.Lacks($"The state of {silent.Name} is unknown, because it has not answered. Run `strongroom status`.");
        }
    }

    private static async Task RestartAsync(ParseResult parsed, CancellationToken cancel)
    {
        var restart = new MachineRestart(parsed.Layout(), new TerminalHsmCommands(), Screen.Progress)
        {
            RestartsAll = true,
            IsReload = Environment.GetEnvironmentVariable("MAINPID") is not null, // systemd sets it for ExecReload
        };
        await restart.RunAsync(cancel);
    }

    private static async Task SetAddressAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed) { ClusterId = MachineList.Find(parsed.Layout())?.Cluster.Cluster };
        await approvals.RunProcedureAsync("to approve the new address", RunAsync, cancel);

        Task RunAsync(bool mayWait) =>
            new MachineMove(parsed.Layout(), parsed.GetValue(Address)!, new TerminalHsmCommands(), Screen.Progress)
            {
                Waits = mayWait && !parsed.GetValue(MachineOptions.NoWait),
            }.RunAsync(cancel);
    }

    private static async Task RemoveAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed) { ClusterId = MachineList.Find(parsed.Layout())?.Cluster.Cluster };
        MachineRemoval? removal = null; // RunAsync may run several times, and reuses this object.
        await approvals.RunProcedureAsync("to approve the removal", RunAsync, cancel);
        Screen.Line((await MachinesReader.ReadAsync(MachineList.Require(parsed.Layout()), cancel)).Summary);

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

    private static async Task RecoverAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        await new MachineRecovery(parsed.Layout(), parsed.GetValue(Off) ?? [], new TerminalHsmCommands(), AskAdmins, Screen.Progress, TimeProvider.System)
        {
            IgnoresNewerBackup = parsed.GetValue(IgnoreBackup),
            ConfirmUncheckedPasswords = Confirm,
            AdminOptions = [.. CommandApprovals.OptionsToRepeat(parsed), .. new[] { Yes }.Where(parsed.GetValue).Select(option => option.Name)],
        }.RunAsync(cancel);

        bool Confirm() => parsed.GetValue(Yes) || Question.Confirm("Recover anyway?", "Nothing was changed: there is no terminal to confirm it on. Add --yes.");

        WireAdminWord[] AskAdmins() => approvals.AskAdmins("to accept the recovery");
    }
}
