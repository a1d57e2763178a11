using Strongroom.Kms.Kmip;

namespace Strongroom.Kms.Maintenance;

/// <summary>An IAM user's KMIP clients and usable keys.</summary>
/// <param name="Clients">The user's KMIP clients. After a revocation, those that it has deleted.</param>
/// <param name="Keys">The keys of all regions and accounts that the user may use.</param>
public sealed record UserReport(KmipClient[] Clients, UsableKey[] Keys)
{
    /// <summary>The number of further keys that the <see cref="UserRequest.Viewer"/> may not see.</summary>
    public int HiddenKeys { get; init; }
}
