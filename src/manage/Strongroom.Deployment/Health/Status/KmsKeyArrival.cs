using Strongroom.Deployment.Clusters;
using Strongroom.Wire;

namespace Strongroom.Deployment.Health.Status;

/// <summary>
/// A new HSM gets the KMS's domain keys from another HSM after it has joined. Until then, the loss of the other HSMs destroys all KMS keys. The admission
/// does not contain the domain keys, because a kept copy of it would outlast their destruction.
/// </summary>
public sealed class KmsKeyArrival(Layout layout, TimeProvider time)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    /// <summary>Waits until an HSM that has joined could be the only HSM of its cluster.</summary>
    /// <exception cref="RefusalException">The HSM does not serve, or the keys have not arrived.</exception>
    public async Task WaitAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout) { Liveness = new(time) };
        for (var poll = new PollTimer(MaxWait, time); ; await poll.PauseAsync(cancel))
        {
            var report = await clusters.ReportAsync(hsm, cancel);
            if (HasArrived(hsm, (HsmState)report.State, report.Module.LacksKmsKeys, report.Cause, poll.IsOver))
            {
                return;
            }
        }
    }

    /// <summary>Returns the cluster's other HSMs on this machine that report that they lack the keys. It does not wait for busy HSMs.</summary>
    public async Task<string[]> FindOthersLackingAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var status = await new StatusReader(layout, time).ReadHsmsAsync(cancel);
        var others = status.Hsms.Where(other => other.Cluster == hsm.Cluster && other.Hsm != hsm.Hsm);
        return [.. others.Where(other => other.Report.Module.LacksKmsKeys).Select(other => other.Hsm)];
    }

    /// <summary>Returns true if the HSM serves and has the domain keys, and false if the caller should wait.</summary>
    /// <exception cref="RefusalException">The time is over, or the HSM has failed or refuses its store.</exception>
    internal static bool HasArrived(HsmRecord hsm, HsmState state, bool lacksKeys, string? reportedCause, bool isLate)
    {
        var serves = state is HsmState.Active or HsmState.Initialized;
        if (serves && !lacksKeys)
        {
            return true;
        }

        if (isLate || state is HsmState.Failed or HsmState.Unaccepted)
        {
            var cause = serves ? "it lacks the KMS's domain keys. It gets them when another HSM serves and the disks have room" : reportedCause;
            throw new RefusalException(
                $"{hsm.Hsm} can't replace the other HSMs of {hsm.Cluster} yet: {cause}. Keep the other HSMs until `strongroom doctor` reports nothing about {hsm.Hsm}."
            );
        }

        return false;
    }
}
