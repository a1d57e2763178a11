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
            if (services.GetService<StoredKeys>() is not { } stored)
            {
                return HealthCheckResult.Healthy();
            }

            return await Task.Run(() => CheckStoredKeys(stored), deadline.Token).WaitAsync(deadline.Token).ConfigureAwait(false);
        }
        catch (Exception failed) when (!cancellationToken.IsCancellationRequested)
        {
            var status = context.Registration.FailureStatus;
            var timeoutMessage =
                $"The check has waited {AnswerWithin.TotalSeconds} s for an HSM, the password or the stored keys. The log of Strongroom.Client has the cause.";
            return failed is OperationCanceledException ? new(status, timeoutMessage) : new(status, failed.Message, failed);
        }
    }

    private static HealthCheckResult CheckStoredKeys(StoredKeys stored)
    {
        var keys = stored.Read();
        stored.RequireReadable(keys);
        string[] warnings = [.. keys.Select(StoredKeys.WarningAbout).OfType<string>()];
        return warnings is [] ? HealthCheckResult.Healthy() : HealthCheckResult.Degraded(string.Join(' ', warnings));
    }
}
