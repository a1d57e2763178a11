using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;

namespace Strongroom.AdminCli.Status;

/// <summary>The part of <c>strongroom status</c> that shows all machines.</summary>
internal static class MachineTable
{
    public static string[] Headings => ["machine", "zone", "address", "store", "HSM", "APIs"];

    public static void Show(DeploymentStatus status)
    {
        if (status.Machines is { Machines: not [] } overview)
        {
            Screen.Line();
            Screen.Table(Headings, overview.Machines, RowOf);
            Screen.Line(DescribeOffSiteBackup(overview));
            if (status.Forks is [])
            {
                Screen.Line(overview.Summary);
            }
        }
    }

    public static Cell[] RowOf(MachineStatus machine) =>
        [new(machine.Name, machine.Trouble is null ? Tone.Good : Tone.Bad), machine.Zone, machine.Address, machine.Store, machine.Hsm, machine.Apis];

    private static string DescribeOffSiteBackup(MachinesStatus overview)
    {
        if (overview.OffSiteBackup is { } time)
        {
            return $"The newest off-site backup is {StatusTables.FormatDuration((DateTimeOffset.UtcNow - time).Duration())} old.";
        }

        var hasSilentMachine = overview.Machines.Any(machine => machine.Hsm == MachineStatus.Silent);
        return hasSilentMachine ? "The newest off-site backup is unknown." : "No machine knows of an off-site backup.";
    }
}
