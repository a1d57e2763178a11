using Strongroom.Files;

namespace Strongroom.Kms.HsmCalls;

/// <summary>Applies the cluster's setting require-fips-provider to this server, because plaintexts and data keys pass through it.</summary>
/// <param name="isRequired">Reads the setting.</param>
internal sealed class ProviderWatch(bool hasProvider, Func<CancellationToken, Task<bool>> isRequired)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _missing = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when this server must stop serving.</summary>
    public Task Missing => _missing.Task;

    /// <exception cref="KmsObstacleException">This server must not serve.</exception>
    public async Task RequireAsync(CancellationToken cancel)
    {
        await CheckSettingAsync(cancel);
        if (Missing.IsCompleted)
        {
            throw new KmsObstacleException(
                KmsObstacle.Other,
                "its cluster requires a FIPS provider, and this machine's servers have none. Run: strongroom fips enable"
            );
        }
    }

    /// <summary>Repeats the check until stopped. If no HSM answers, the next round asks again.</summary>
    public Task RunAsync(CancellationToken stop) =>
        Background.RepeatAsync(Interval, TimeProvider.System, CheckSettingAsync, failed => failed is AwsException, _ => { }, stop);

    private async Task CheckSettingAsync(CancellationToken cancel)
    {
        if (!hasProvider && await isRequired(cancel))
        {
            _missing.TrySetResult();
        }
    }
}
