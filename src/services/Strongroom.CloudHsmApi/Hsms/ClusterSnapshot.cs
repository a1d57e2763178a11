using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Hsms;

/// <summary>The state of all HSMs of a cluster at one moment, on this machine and on others.</summary>
internal sealed record ClusterSnapshot(HsmSnapshot[] Hsms)
{
    /// <summary>How far the cluster's setup has come, according to its HSMs.</summary>
    public ClusterStage Stage => Hsms.Select(StageOf).DefaultIfEmpty().Max();

    private static ClusterStage StageOf(HsmSnapshot hsm) =>
        hsm.State switch
        {
            HsmState.Active => ClusterStage.Active,
            HsmState.Initialized => ClusterStage.Initialized,
            _ => ClusterStage.New,
        };
}
