using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;

namespace Strongroom.AdminCli.Status;

/// <summary>The part of <c>strongroom status</c> that shows all machines.</summary>
internal static class MachineTable
{
    public static string[] Headings => ["machine", "zone", "address", "store", "HSM", "APIs"];

    public static void Show(DeploymentStatus status)
    {
        if (status.Machines is { Machines: not [] } all)
        {
            Screen.Line();
            Screen.Table(Headings, all.Machines, RowOf);
            Screen.Line(
                all.OffSiteBackup is { } made
                    ? $"The newest off-site backup is {StatusTables.Duration((DateTimeOffset.UtcNow - made).Duration())} old."
                    : "No machine knows of an off-site backup."
            );
            if (status.Forks is [])
            {
                Screen.Line(all.Summary);
            }
        }
    }

    public static Cell[] RowOf(MachineStatus machine) =>
        [new(machine.Name, machine.Trouble is null ? Tone.Good : Tone.Bad), machine.Zone, machine.Address, machine.Store, machine.Hsm, machine.Apis];
}
