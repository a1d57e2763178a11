using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Hsms;

/// <summary>An HSM as <c>cluster list</c> shows it.</summary>
/// <param name="Cause">Why it is not ACTIVE; empty if it is.</param>
/// <param name="Address">The address at which it serves applications.</param>
public sealed record HsmDescription(string Hsm, CloudHsmState State, string Cause, string Address, string Zone)
{
    /// <summary>The cause for an HSM on another machine that waits for its passphrase.</summary>
    public const string Sealed = "it is sealed: on its machine, run `strongroom unseal`";

    /// <summary>The version that an HSM on another machine runs. Null if it does not answer, and for an HSM of this machine.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Version { get; init; }

    /// <summary>Null unless an HSM on another machine has answered the probe.</summary>
    internal HsmProbe? Probe { get; init; }

    /// <summary>Null unless an HSM on another machine has answered.</summary>
    internal string? RootOfTrust { get; init; }

    [JsonIgnore]
    public bool IsSealed { get; init; }

    /// <summary>Whether an HSM of another machine runs a version that this one can't work with.</summary>
    internal bool IsTooOld { get; init; }
}
