namespace Strongroom.CloudHsmApi;

/// <summary>The ARN of the cluster or backup that a request names. The caller needs permission for it.</summary>
public static class NamedResources
{
    private static readonly string[] Members = ["ResourceArn", "ResourceId", "ClusterId", "BackupId", "SourceBackupId"];

    public static IReadOnlyList<string> Of(AwsCall call)
    {
        var named = Named(call);
        return named is null
            ? ["*"]
            :
            [
                named.StartsWith("arn:", StringComparison.Ordinal)
                    ? Arns.In(call, named)
                    : Arns.Of(call.Region, call.Caller.AccountId, $"{named.Split('-')[0]}/{named}"),
            ];
    }

    /// <summary>The id of that cluster or backup; null if the request names none.</summary>
    public static string? IdOf(AwsCall call) => Named(call)?.Split('/')[^1];

    private static string? Named(AwsCall call) => Members.Select(member => call.Input.OptionalText(member)).FirstOrDefault(id => id is not null);
}
