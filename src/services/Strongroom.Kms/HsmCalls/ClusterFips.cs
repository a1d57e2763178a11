using Strongroom.Wire;

namespace Strongroom.Kms.HsmCalls;

/// <summary>Reads the settings that only a cluster in FIPS mode has.</summary>
internal sealed class ClusterFips(KeyFleet fleet)
{
    // A cluster's mode never changes.
    private volatile bool _isKnownNonFips;

    /// <summary>Whether the cluster is known not to be in FIPS mode.</summary>
    public bool IsKnownNonFips => _isKnownNonFips;

    public Task<bool> IsStrictAsync(CancellationToken cancel) => IsOnAsync("strict-fips", cancel);

    public Task<bool> RequiresProviderAsync(CancellationToken cancel) => IsOnAsync("require-fips-provider", cancel);

    private async Task<bool> IsOnAsync(string setting, CancellationToken cancel)
    {
        _isKnownNonFips = _isKnownNonFips || (await fleet.AskAsync<GetClusterInfoRequest, GetClusterInfoReply>(new(), cancel)).Mode != "FIPS";
        if (_isKnownNonFips)
        {
            return false;
        }

        var reply = await fleet.AskAsync<ListSettingsRequest, ListSettingsReply>(new(), cancel);
        return reply.Settings.Contains(new(setting, "on"));
    }
}
