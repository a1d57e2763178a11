using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;

namespace Strongroom.AdminCli.Status;

/// <summary>The part of <c>strongroom status</c> that shows all machines.</summary>
internal static class MachineTable
{
    public static void Show(DeploymentStatus status)
    {
        if (status.Machines is { Machines: not [] } all)
        {
            Screen.Line();
            Screen.Table(["machine", "zone", "address", "store", "HSM", "APIs"], [.. all.Machines.Select(RowOf)]);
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

    private static Cell[] RowOf(MachineStatus machine) =>
        [new(machine.Name, machine.Trouble is null ? Tone.Good : Tone.Bad), machine.Zone, machine.Address, machine.Store, machine.Hsm, machine.Apis];
}
