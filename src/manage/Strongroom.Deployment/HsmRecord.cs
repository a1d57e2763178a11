using System.Text.Json.Serialization;

namespace Strongroom.Deployment;

/// <summary>An HSM of this machine, as an entry of strongroom.json.</summary>
/// <param name="Cluster">The cluster for which it was created.</param>
/// <param name="RootOfTrust">file or passphrase.</param>
public sealed record HsmRecord(string Hsm, string Cluster, string Address, string RootOfTrust, string Zone)
{
    /// <summary>
    /// The folder of the roots that certified it, for commands that are shown to users. Null for DIR/ceremony, and in records of the first release.
    /// </summary>
    public string? Ceremony { get; init; }

    [JsonIgnore]
    public HsmId Id => HsmId.Parse(Hsm);
}
