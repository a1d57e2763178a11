using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Etcd;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;

namespace Strongroom.Deployment.Diagnosis;

/// <summary>The health rules for a deployment on several machines.</summary>
public static class MachineFindings
{
    public static IEnumerable<DoctorFinding> Of(DeploymentStatus status)
    {
        if (status.Unfinished is { } command)
        {
            yield return new($"`strongroom {command}` has not finished", $"Repeat it: {OwnCommand.Of(command, "--dir", status.Directory)}", IsFault: true)
            {
                Summary = "A change of the store has not finished.",
            };
        }

        foreach (var fork in status.Forks)
        {
            yield return new(fork.Text, string.Join('\n', fork.Steps), IsFault: true) { Summary = "The store lacks acknowledged changes." };
        }

        if (status.IsEtcdAtRisk)
        {
            yield return new("one more failure of a member stops etcd", "Run three members: docs/operate/etcd.md")
            {
                Summary = "One more failure stops the service.",
            };
        }

        // During a fork, the usual advice could remove the only machine that has all keys.
        if (status.Machines is not { } all || status.Forks is not [])
        {
            yield break;
        }

        var mayBeOld = status.Backups.SelectMany(backups => backups.Problems).Any(problem => problem.Kind == BackupProblemKind.Outranked);
        foreach (var machine in all.Machines)
        {
            var remedy = mayBeOld ? "Start and unseal it. Don't remove it, because its disk may have keys that the others lack." : machine.Remedy;
            yield return machine.Trouble is null
                ? new DoctorFinding($"the machine {machine.Name} serves at {machine.Address}")
                : new DoctorFinding($"the machine {machine.Name}: {machine.Trouble}", remedy, IsFault: true)
                {
                    Summary = $"The machine {machine.Name} does not work.",
                };
        }

        if (all.Alarm is { } alarm)
        {
            yield return new($"{alarm}, and refuses writes", "See \"Limits\" in docs/operate/machines.md.", IsFault: true)
            {
                Summary = "The store refuses writes.",
            };
        }

        if (all.SpareMachines <= 0)
        {
            yield return new("the deployment has no machine to spare", all.Summary, IsFault: all.SpareMachines < 0)
            {
                Summary = all.SpareMachines < 0 ? "The service is stopped." : "One more failure stops the service.",
            };
        }
    }

    internal static async Task<DoctorFinding[]> OfEtcdVersionAsync(DeploymentStatus status, CancellationToken cancel) =>
        (status.Machines is not null || status.Etcd is not []) && await EtcdVersion.FindAsync(cancel) is { } version && !EtcdVersion.IsSafe(version)
            ? [new($"this machine has etcd {version}, which can lose writes in a crash", EtcdVersion.Remedy)]
            : [];
}
