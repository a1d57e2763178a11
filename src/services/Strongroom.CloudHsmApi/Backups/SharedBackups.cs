using Strongroom.Aws.Policies;

namespace Strongroom.CloudHsmApi.Backups;

/// <summary>The access of accounts to backups of other accounts.</summary>
internal static class SharedBackups
{
    public const string Describe = "cloudhsm:DescribeBackups";
    public const string Restore = "cloudhsm:CreateCluster";

    /// <exception cref="PolicyException">The policy is malformed, or has a rule that this server does not support.</exception>
    public static ResourcePolicy ReadPolicy(string document) => ResourcePolicy.ParseAboutItself(document, BackupEntry.MaxPolicyLength);

    /// <summary>Whether a caller from another account may do this. Both the owner's resource policy and the caller's own policies must allow it.</summary>
    public static bool IsSharedWith(BackupEntry backup, AwsCall call, string action)
    {
        var isOwn = backup.Account == call.Caller.AccountId;
        if (isOwn || backup is not { Policy: { } document, State: BackupState.Ready } || TryReadPolicy(document) is not { } policy)
        {
            return false;
        }

        // Earlier releases stored names without ids. A caller newer than the backup may have taken over such a name,
        // so those names allow it nothing.
        if (!call.Rights.CallerExistedAt(backup.Created))
        {
            policy = policy.WithoutAllowing([.. PrincipalBinding.FindUnbound(policy, backup.PolicyIds)]);
        }

        call.Rights.Context["aws:ResourceAccount"] = [backup.Account];
        return policy
            .WithPrincipalIds(backup.PolicyIds ?? [])
            .Decide(call.Caller, new PolicyRequest(action, backup.Arn, call.Rights.Context))
            .Allows(call.Rights.Decide(action, backup.Arn), isSameAccount: false);
    }

    /// <summary>Finds the source backup of a new cluster. Another account's backup must be named by its ARN.</summary>
    /// <exception cref="AwsException">There is no such backup that the caller may restore.</exception>
    public static BackupEntry FindForRestore(ApiRecord record, AwsCall call, string idOrArn)
    {
        idOrArn = Arns.InPartitionOf(call, idOrArn);
        var shared = record.Backups.FirstOrDefault(backup => backup.Arn == idOrArn && backup.Region == call.Region && IsSharedWith(backup, call, Restore));
        return BackupOperations.RequireState(shared ?? record.OwnBackup(call, StripOwnArnPrefix(call, idOrArn)), BackupState.Ready);
    }

    // A policy stored by an older version can be invalid, for example with an action that does not name its service. Such a policy shares the
    // backup with nobody.
    private static ResourcePolicy? TryReadPolicy(string document)
    {
        try
        {
            return ReadPolicy(document);
        }
        catch (PolicyException)
        {
            return null;
        }
    }

    // An ARN of another region or account is returned unchanged, so no backup is found for it.
    private static string StripOwnArnPrefix(AwsCall call, string idOrArn)
    {
        var prefix = Arns.Of(call.Region, call.Caller.AccountId, "backup/");
        return idOrArn.StartsWith(prefix, StringComparison.Ordinal) ? idOrArn[prefix.Length..] : idOrArn;
    }
}
