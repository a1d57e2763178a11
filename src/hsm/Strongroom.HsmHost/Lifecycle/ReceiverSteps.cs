using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.AuditReceivers;
using Strongroom.Files;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Adds and deletes receivers of the audit log while the HSM serves.</summary>
internal sealed class ReceiverSteps(StateDirectory state, RunningHsm running, StepRunner steps)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Starts to forward the audit log to a receiver that admins have approved in a job.</summary>
    /// <remarks>The receiver must already be in hsm.json, so that the next start has it too.</remarks>
    public Task AddAsync(JsonNode approved, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                await StopDeletedAsync();
                var settingsOnDisk = state.ReadSettingsAgain();
                var name = (string?)approved["name"];
                var address = (string?)approved["to"];
                var receiver = settingsOnDisk.Audit.Forward.FirstOrDefault(candidate => candidate.Name == name && candidate.To == address)
                    ?? throw new NotNowException("hsm.json lacks the receiver of the job");
                var inUse = state.Hsm.Audit.Forward.FirstOrDefault(candidate => candidate.Name == receiver.Name);
                if (inUse is null)
                {
                    await running.RecordAsync(AuditOperation.ChangeSetting, $"receiver {receiver.Name} added");
                    state.Hsm.Audit.Forward = [.. state.Hsm.Audit.Forward, receiver];
                    running.Service!.Receivers.Start(receiver);
                }
                else if ((inUse.To, inUse.Kind, inUse.Ca) != (receiver.To, receiver.Kind, receiver.Ca))
                {
                    throw new NotNowException($"this HSM still sends to another receiver named {receiver.Name}. Restart it first");
                }
            },
            cancel
        );

    /// <summary>Checks regularly for deleted audit receivers, and stops sending to them.</summary>
    public Task FollowDeletionsAsync(CancellationToken stop) =>
        Background.RepeatAsync(
            CheckInterval,
            TimeProvider.System,
            cancel => state.Hsm.Audit.Forward.Any(MayStop) ? steps.RunAsync(StopDeletedAsync, cancel) : Task.CompletedTask,
            refusal => refusal is NotNowException or IdentityException,
            _ => { }, // The next round tries again. Until then, status asks for a restart.
            stop
        );

    // True if the cluster's settings no longer list the receiver's address, or if another receiver sends to it.
    // That other receiver must be working. Otherwise deleting a duplicate would stop the forwarding without approvals.
    private bool MayStop(ForwardSettings receiver)
    {
        if (running is not { Cluster: { } cluster, Service: { } service })
        {
            return false;
        }

        var sameAddress = state.Hsm.Audit.Forward.Where(other => other.To == receiver.To && other.Name != receiver.Name).Select(other => other.Name);
        var working = service.Receivers.NamesOf(forwarder => forwarder.Failure is null);
        return !cluster.Module.Jobs.HasReceiver(receiver.To) || sameAddress.Intersect(working).Any();
    }

    // Stops the audit receivers that were deleted from both hsm.json and the cluster's settings (see MayStop).
    // One of them is not enough: editing hsm.json needs no approvals, and the cluster's settings never list the
    // receivers of an HSM that runs without a supervisor.
    private async Task StopDeletedAsync()
    {
        var settingsOnDisk = state.ReadSettingsAgain();
        foreach (var receiver in state.Hsm.Audit.Forward)
        {
            var isInFile = settingsOnDisk.Audit.Forward.Any(other => other.Name == receiver.Name && other.To == receiver.To);
            if (isInFile || !MayStop(receiver))
            {
                continue;
            }

            await running.RecordAsync(AuditOperation.ChangeSetting, $"receiver {receiver.Name} deleted");
            state.Hsm.Audit.Forward = [.. state.Hsm.Audit.Forward.Where(other => other.Name != receiver.Name)];
            await running.Service!.Receivers.StopAsync(receiver);
        }
    }
}
