using System.Net.Sockets;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;

namespace Strongroom.Simulation.Rules;

/// <summary>What must be true while a fault lasts.</summary>
internal static class FaultRules
{
    // The health checks of the servers keep a result for this time.
    private static readonly TimeSpan NoticedWithin = TimeSpan.FromSeconds(5);

    /// <summary>Whether a command would print this as an error, or a server has answered with it. Any other exception would be a crash.</summary>
    public static bool IsRefusal(Exception failed, CancellationToken cancel) =>
        failed switch
        {
            RefusalException or IdentityException or KmsClientException => true,
            HsmRefusedException or HsmUnreachableException or HsmNotTrustedException => true,
            IOException or SocketException or HttpRequestException => true,
            OperationCanceledException => cancel.IsCancellationRequested,
            _ => false,
        };

    /// <summary>Checks that this machine's status is not ok while its programs fail. The calls change nothing, because the act's outcome may be open.</summary>
    public static async Task CompareStatusWithCallsAsync(Site site)
    {
        if (!await IsOkAsync(site) || await FindFailureAsync(site) is null)
        {
            return;
        }

        await site.Machine.PassAsync(NoticedWithin);
        if (await FindFailureAsync(site) is { } failure && await IsOkAsync(site))
        {
            throw new BrokenRuleException("status is ok during a fault, although calls fail", failure.Message);
        }
    }

    private static async Task<bool> IsOkAsync(Site site) =>
        File.Exists(site.Layout.DeploymentFile)
        && !new HealthFacts(await new StatusReader(site.Layout).ReadAsync(CancellationToken.None), DateTimeOffset.UtcNow).Diagnose().HasFault;

    private static async Task<Exception?> FindFailureAsync(Site site)
    {
        try
        {
            await site.Programs.ConnectAsync();
            await site.Programs.RequireLoginsAsync();
            await site.Aws.CallAsync("GenerateRandom", new { NumberOfBytes = 16 });
            return null;
        }
        catch (Exception failed) when (IsRefusal(failed, CancellationToken.None))
        {
            return failed;
        }
    }
}
