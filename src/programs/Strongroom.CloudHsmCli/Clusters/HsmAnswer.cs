using Strongroom.CloudHsmCli.Configuration;

namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>The answer of one HSM of the cluster.</summary>
/// <param name="Hsm">The HSM's id. Null if neither this HSM nor another one has reported it.</param>
/// <param name="Zone">The HSM's availability zone. Null if no HSM has reported it.</param>
/// <param name="Value">The answer. Null if the HSM did not answer.</param>
/// <param name="Cause">Why the HSM did not answer. Null if it answered.</param>
internal sealed record HsmAnswer<T>(HostAndPort Address, string? Hsm, string? Zone, T? Value, string? Cause)
    where T : class
{
    /// <summary>The HSM's id, or its address if the id is unknown.</summary>
    public string Name => Hsm ?? Address.ToString();
}
