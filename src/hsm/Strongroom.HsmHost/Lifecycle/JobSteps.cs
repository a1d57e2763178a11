using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.Files;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Does this HSM's part of a job. It takes all arguments from the approved record, and none from the caller.</summary>
internal sealed class JobSteps(StateDirectory state, RunningHsm running, RootOfTrustSteps roots, CreationSteps creation, StepRunner steps)
{
    public async Task<Outcome> RunAsync(RunJobRequest request, CancellationToken cancel)
    {
        var permitted = await running.Serving().Cluster.Module.Jobs.PermitAsync(request.Name, request.Content, cancel);
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        var (arguments, mandate) = permitted.Value;
        switch (request.CheckOnly ? null : request.Name) // A check runs nothing.
        {
            case JobNames.Shares:
                await roots.ReplaceSharesAsync((string)arguments["share_set"]!, cancel);
                break;
            case JobNames.Certificates:
                return await creation.RenewAsync(renewals => renewals.OfJobAsync(state.Hsm.Hsm, arguments, mandate, cancel), cancel);
            case JobNames.Receiver:
                await steps.RunAsync(() => AddReceiverAsync(arguments), cancel);
                break;
        }

        return Outcome.Ok;
    }

    // The machine has written the receiver into hsm.json, so that the next start has it too.
    private async Task AddReceiverAsync(JsonNode approved)
    {
        var written = state.ReadSettingsAgain();
        var receiver = written.Audit.Forward.FirstOrDefault(candidate => candidate.Name == (string?)approved["name"] && candidate.To == (string?)approved["to"])
            ?? throw new NotNowException("hsm.json lacks the receiver of the job");
        if (state.Hsm.Audit.Forward.FirstOrDefault(candidate => candidate.Name == receiver.Name) is not { } inUse)
        {
            await running.RecordAsync(AuditOperation.ChangeSetting, $"receiver {receiver.Name} added");
            state.Hsm.Audit.Forward = [.. state.Hsm.Audit.Forward, receiver];
            running.Service!.Receivers.Start(receiver);
        }
        else if ((inUse.To, inUse.Kind, inUse.Ca) != (receiver.To, receiver.Kind, receiver.Ca))
        {
            throw new NotNowException($"this HSM still sends to another receiver named {receiver.Name}. Restart it first");
        }

        // If the HSM now runs with the settings of hsm.json, show that in the control socket's modification time.
        if (Format(written with { Store = "" }) == Format(state.Hsm with { Store = "", RootOfTrust = written.RootOfTrust }))
        {
            File.SetLastWriteTimeUtc(state.ControlSocket, DateTime.UtcNow);
        }
    }

    private static string Format(HsmFile settings) => JsonSerializer.Serialize(settings, HsmJson.Default.HsmFile);
}
