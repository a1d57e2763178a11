using Strongroom.Files;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Does this HSM's part of a job. It takes all arguments from the approved record, and none from the caller.</summary>
internal sealed class JobSteps(StateDirectory state, RunningHsm running, RootOfTrustSteps roots, CreationSteps creation, ReceiverSteps receivers)
{
    public async Task<Outcome> RunAsync(RunJobRequest request, CancellationToken cancel)
    {
        var permitted = await running.RequireServing().Cluster.Module.Jobs.PermitAsync(request.Name, request.Content, cancel);
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        var (arguments, mandate) = permitted.Value;
        if (request.CheckOnly)
        {
            return Outcome.Ok;
        }

        switch (request.Name)
        {
            case JobNames.Shares:
                await roots.ReplaceSharesAsync((string)arguments["share_set"]!, cancel);
                break;
            case JobNames.Certificates:
                return await creation.RenewAsync(renewals => renewals.RenewForJobAsync(state.Hsm.Hsm, arguments, mandate, cancel), cancel);
            case JobNames.Receiver:
                await receivers.AddAsync(arguments, cancel);
                break;
        }

        return Outcome.Ok;
    }
}
