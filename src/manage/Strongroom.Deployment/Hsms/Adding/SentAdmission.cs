using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>The answer to a <see cref="SentApplication"/>. It contains the cluster's keys, which only the new HSM can decrypt.</summary>
/// <param name="OwnerCertificate">The new HSM's hardware certificate from the owner's root, in PEM.</param>
/// <param name="ManufacturerCertificate">The new HSM's hardware certificate from the manufacturer's root, in PEM.</param>
/// <param name="Admission">The admission that a member has written for the new HSM.</param>
public sealed record SentAdmission(
    string Cluster,
    string Mode,
    DateTimeOffset Created,
    string Hsm,
    string OwnerCertificate,
    string ManufacturerCertificate,
    byte[] Admission
)
{
    /// <summary>The settings that the new HSM takes from the others.</summary>
    public InheritedSettings? Settings { get; init; }

    /// <summary>The admitting machine's endpoint, if a KMS server was enrolled with the HSM. Otherwise null.</summary>
    public EndpointRecord? Endpoint { get; init; }
}
