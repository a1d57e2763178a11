using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Hsms;

/// <summary>The state of an HSM at one moment.</summary>
/// <param name="Zone">The zone as HSMs name it, for example a for eu-west-1a.</param>
/// <param name="State">The state that it reports; null if it does not answer.</param>
/// <param name="Cause">Why it does not serve; empty if it does.</param>
internal sealed record HsmSnapshot(string Hsm, string Zone, string Address, HsmState? State, string Cause)
{
    /// <summary>Whether another machine created the HSM and runs it. The API then only shows it.</summary>
    public bool IsForeign { get; init; }

    public bool HasRootInFile { get; init; }

    public bool IsServing => State is HsmState.Uninitialized or HsmState.Initialized or HsmState.Active && Cause.Length == 0;

    public string EniId => Arns.NetworkId("eni", Hsm);
}
