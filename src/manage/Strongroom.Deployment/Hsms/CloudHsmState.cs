using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Hsms;

/// <summary>The state of a cluster or an HSM, in the terms of the CloudHSM v2 API.</summary>
public enum CloudHsmState
{
    [JsonStringEnumMemberName("CREATE_IN_PROGRESS")]
    CreateInProgress,

    [JsonStringEnumMemberName("UNINITIALIZED")]
    Uninitialized,

    [JsonStringEnumMemberName("INITIALIZED")]
    Initialized,

    [JsonStringEnumMemberName("ACTIVE")]
    Active,

    [JsonStringEnumMemberName("DEGRADED")]
    Degraded,
}
