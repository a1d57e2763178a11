using Strongroom.Kms.Kmip;

namespace Strongroom.Kms.Maintenance;

/// <summary>What the KMS knows about an IAM user.</summary>
/// <param name="Clients">The user's KMIP clients. After a revocation, those that it has deleted.</param>
/// <param name="Keys">The keys of all regions and accounts that the user may use.</param>
public sealed record UserReport(KmipClient[] Clients, UsableKey[] Keys);
