using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Health.Status;

/// <summary>The state of a member of etcd.</summary>
public enum EtcdState
{
    [JsonStringEnumMemberName("healthy")]
    Healthy,

    /// <summary>The member runs, but is not connected to a majority of the members.</summary>
    [JsonStringEnumMemberName("cut off")]
    CutOff,

    [JsonStringEnumMemberName("down")]
    Down,
}
