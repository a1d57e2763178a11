using System.Security.Cryptography;
using System.Text;
using Strongroom.Aws;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>ARNs, and ids of network resources. Both are computed from other values, so they are not stored.</summary>
public static class Arns
{
    private const int NetworkIdDigits = 17;

    /// <param name="resource">For example backup/backup-abcdefghijk.</param>
    public static string Of(string region, string account, string resource) => $"arn:{Partitions.Of(region)}:cloudhsm:{region}:{account}:{resource}";

    /// <summary>Gives an ARN the partition of the call's region. Stored ARNs can have "aws" in any region.</summary>
    public static string InPartitionOf(AwsCall call, string arn) => Partitions.ToShown(Partitions.ToStored(arn), call.Region);

    /// <summary>An id for a network resource that AWS has and Strongroom does not have. The same owner always gets the same id.</summary>
    /// <param name="kind">vpc, subnet, sg or eni.</param>
    /// <param name="owner">The owner of the network resource, for example a cluster's id.</param>
    public static string NetworkId(string kind, string owner) =>
        $"{kind}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{kind} {owner}")))[..NetworkIdDigits]}";
}
