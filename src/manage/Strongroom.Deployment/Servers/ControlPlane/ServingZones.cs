using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>Finds the zones in which a cluster has HSMs that serve. Key stores need only two, so nobody waits for a third HSM that hangs.</summary>
internal sealed class ServingZones(Layout layout, DeployedCluster cluster)
{
    private const int EnoughZones = 2;
    private static readonly TimeSpan AllWithin = TimeSpan.FromMilliseconds(300);

    private readonly ClusterControl _clusters = new(layout);

    public async Task<ClusterZones> FindAsync(CancellationToken cancel)
    {
        using var asking = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            var askingAll = AskAllAsync(asking.Token);
            var isSlow = await Task.WhenAny(askingAll, Task.Delay(AllWithin, asking.Token)) != askingAll;
            if (isSlow && await FindEnoughZonesAsync(asking.Token) is { } zones)
            {
                return new(IsActive: true, zones);
            }

            return await askingAll;
        }
        finally
        {
            await asking.CancelAsync();
        }
    }

    private async Task<ClusterZones> AskAllAsync(CancellationToken cancel)
    {
        var described = await _clusters.DescribeAsync(cluster, cancel);
        var hsmsHere = described.Hsms.Where(hsm => hsm.State == CloudHsmState.Active).ToArray();
        var serving = hsmsHere.Length > 0 ? hsmsHere : await _clusters.DescribeRemoteHsmsAsync(cluster, cancel);
        string[] zones = [.. serving.Where(hsm => hsm.State == CloudHsmState.Active).Select(hsm => hsm.Zone)];
        var isActive = zones.Length > 0 && described.State is CloudHsmState.Active or CloudHsmState.Degraded;
        return new(isActive, zones);
    }

    // Returns the first two zones in which an HSM answers as active. Null if there are fewer.
    private async Task<string[]?> FindEnoughZonesAsync(CancellationToken cancel)
    {
        var here = _clusters.Hsms(cluster);
        HashSet<string> zones = [];
        var askedHere = here.Select(AskHereAsync).ToArray();
        var askedElsewhere = KnownCluster.FindRemoteHsms(layout, here).Select(AskElsewhereAsync);
        await foreach (var answer in Task.WhenEach([.. askedHere, .. askedElsewhere]))
        {
            if (answer is { IsCompletedSuccessfully: true, Result: { } zone })
            {
                zones.Add(zone);
            }

            if (zones.Count == EnoughZones)
            {
                return [.. zones];
            }
        }

        return null;

        async Task<string?> AskHereAsync(HsmRecord hsm) => (await _clusters.DescribeHsmAsync(hsm, cancel)).State == (ulong)HsmState.Active ? hsm.Zone : null;

        async Task<string?> AskElsewhereAsync(HsmPlace place)
        {
            var remote = new RemoteHsms(await _clusters.ClientOptionsAsync(cluster, cancel));
            return await remote.DescribeAsync([place], cancel) is [{ State: CloudHsmState.Active }] ? place.Zone : null;
        }
    }
}
