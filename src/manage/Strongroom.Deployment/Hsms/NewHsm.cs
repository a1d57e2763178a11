using System.Net;
using Strongroom.Deployment.Disk.Hsms;

namespace Strongroom.Deployment.Hsms;

/// <summary>The choices of a client for an HSM that is to be created.</summary>
/// <param name="RootOfTrust">One of <see cref="RootsOfTrust.All"/>. Null for the same as the cluster's other HSMs.</param>
/// <param name="Ceremony">The folder of the roots that certify it.</param>
/// <param name="Address">The address of this machine at which the HSM serves. Null for an unused loopback address.</param>
/// <param name="Store">Where a new cluster stores its records, in the form that hsm.json uses. Null for DIR, or for the place where the cluster's other HSMs
/// have them.</param>
public sealed record NewHsm(string? RootOfTrust, string Zone, string Ceremony, IPAddress? Address = null, string? Store = null)
{
    /// <summary>The HSM's id, if it is already chosen. Null to generate one.</summary>
    public HsmId? Id { get; init; }

    /// <summary>Options of <c>strongroom-hsm create</c> that describe the root of trust and the FIPS provider.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>A backup, or the state directory of another HSM. It supplies the details of the root of trust that are not given.</summary>
    public string? Like { get; init; }

    /// <summary>The options that a person has typed, without defaults. A repeated command refuses those that contradict its earlier run.</summary>
    public IReadOnlyList<(string Name, string Value)> Given { get; init; } = [];

    /// <summary>The HSM has this mark before strongroom.json lists it. Null for no mark.</summary>
    public UnfinishedCommand? Mark { get; init; }
}
