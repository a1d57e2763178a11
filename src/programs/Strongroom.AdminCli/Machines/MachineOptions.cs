using Strongroom.Deployment.Machines;

namespace Strongroom.AdminCli.Machines;

/// <summary>Options that the commands for machines share.</summary>
internal static class MachineOptions
{
    public static Option<string?> Name { get; } =
        new("--machine") { Description = "the name of this machine in the cluster (default: its host name)", HelpName = "NAME" };

    public static Option<bool> NoWait { get; } = new("--no-wait") { Description = "exit with 1 while admins have not approved; repeat the command afterwards" };

    public static string ChooseName(ParseResult parsed) => parsed.GetValue(Name) ?? MachineList.Find(parsed.Layout())?.Member.Name ?? Machine.DefaultName;
}
