namespace Strongroom.CloudHsmApi;

/// <summary>The ARN of the cluster or backup that a request names. The caller needs permission for it.</summary>
public static class NamedResources
{
    private static readonly string[] IdMembers = ["ResourceArn", "ResourceId", "ClusterId", "BackupId", "SourceBackupId"];

    public static IReadOnlyList<string> Of(AwsCall call)
    {
        if (FindIdOrArn(call) is not { } name)
        {
            return ["*"];
        }

        var isArn = name.StartsWith("arn:", StringComparison.Ordinal);
        var kind = name.Split('-')[0]; // Ids begin with cluster- or backup-.
        return [isArn ? Arns.InPartitionOf(call, name) : Arns.Of(call.Region, call.Caller.AccountId, $"{kind}/{name}")];
    }

    /// <summary>The id of the cluster or backup that the request names; null if it names none.</summary>
    public static string? IdOf(AwsCall call) => FindIdOrArn(call)?.Split('/')[^1];

    private static string? FindIdOrArn(AwsCall call) => IdMembers.Select(member => call.Input.OptionalText(member)).FirstOrDefault(id => id is not null);
}
