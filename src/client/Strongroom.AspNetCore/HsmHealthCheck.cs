using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Strongroom.Client.Keys;

namespace Strongroom.AspNetCore;

internal sealed class HsmHealthCheck(IServiceProvider services) : IHealthCheck
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(AnswerWithin);
        try
        {
            await services.GetRequiredService<HsmKeyStore>().CheckAsync(deadline.Token).ConfigureAwait(false);
            return HealthCheckResult.Healthy();
        }
        catch (Exception failed) when (!cancellationToken.IsCancellationRequested)
        {
            return failed is OperationCanceledException
                ? new(
                    context.Registration.FailureStatus,
                    $"The check has waited {AnswerWithin.TotalSeconds} s for an HSM or for the password. The log of Strongroom.Client has the cause."
                )
                : new(context.Registration.FailureStatus, failed.Message, failed);
        }
    }
}
