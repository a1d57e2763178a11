namespace Strongroom.Aws;

/// <summary>
/// AWS's partitions: the second part of an ARN, such as aws-cn in the regions of China. A deployment has the same users and roles in all
/// partitions. Their ARNs are stored and compared with the partition aws, and clients see them with the partition of their region.
/// </summary>
public static class Partitions
{
    private const string StoredPrefix = "arn:aws:";

    public static string Of(string region) =>
        region switch
        {
            ['c', 'n', '-', ..] => "aws-cn",
            _ when region.StartsWith("us-gov-", StringComparison.Ordinal) => "aws-us-gov",
            _ when region.StartsWith("us-iso-", StringComparison.Ordinal) => "aws-iso",
            _ when region.StartsWith("us-isob-", StringComparison.Ordinal) => "aws-iso-b",
            _ when region.StartsWith("eu-isoe-", StringComparison.Ordinal) => "aws-iso-e",
            _ when region.StartsWith("us-isof-", StringComparison.Ordinal) => "aws-iso-f",
            _ when region.StartsWith("eusc-", StringComparison.Ordinal) => "aws-eusc",
            _ => "aws",
        };

    /// <summary>Returns an ARN with the partition aws. Other texts are returned unchanged.</summary>
    public static string ToStored(string arn)
    {
        var partitionEnd = arn.StartsWith("arn:aws-", StringComparison.Ordinal) ? arn.IndexOf(':', StoredPrefix.Length) : -1;
        return partitionEnd > 0 ? string.Concat(StoredPrefix, arn.AsSpan(partitionEnd + 1)) : arn;
    }

    /// <summary>
    /// Changes the partition of an IAM or STS ARN to "aws". Other texts are returned unchanged.
    /// Without this, a caller could avoid a Deny by signing its request for a region in another partition.
    /// </summary>
    internal static string ToStoredIfGlobal(string pattern) => pattern.Split(':', 4) is [_, _, "iam" or "sts", _] ? ToStored(pattern) : pattern;

    /// <summary>Returns a stored ARN as clients in a region see it. Other texts are returned unchanged.</summary>
    public static string ToShown(string arn, string region)
    {
        var partition = Of(region);
        return partition != "aws" && arn.StartsWith(StoredPrefix, StringComparison.Ordinal) ? $"arn:{partition}:{arn[StoredPrefix.Length..]}" : arn;
    }
}
