using Strongroom.Aws.Policies;

namespace Strongroom.CloudHsmApi.Backups;

/// <summary>PutResourcePolicy, GetResourcePolicy and DeleteResourcePolicy. Only backups have resource policies.</summary>
internal sealed class ResourcePolicyOperations(ApiFile records)
{
    public JsonObject Put(AwsCall call)
    {
        var policy = call.Input.OptionalText("Policy") ?? throw Refusal.Invalid("Policy is required.");
        var ids = PrincipalIdsOf(call, policy);
        var backup = Change(call, found => BackupOperations.RequireState(found, BackupState.Ready) with { Policy = policy, PolicyIds = ids });
        return new JsonObject { ["ResourceArn"] = backup.Arn, ["Policy"] = policy };
    }

    public JsonObject Get(AwsCall call) => Members.Compact(new JsonObject { ["Policy"] = ShowPolicy(call, RequireBackup(records.Current, call)) });

    public JsonObject Delete(AwsCall call)
    {
        string? removed = null;
        var backup = Change(call, found =>
        {
            removed = ShowPolicy(call, found);
            return found with { Policy = null, PolicyIds = null };
        });
        return Members.Compact(new JsonObject { ["ResourceArn"] = backup.Arn, ["Policy"] = removed });
    }

    private static string? ShowPolicy(AwsCall call, BackupEntry backup) => backup.Policy is null ? null : call.Rights.Show(backup.Policy, backup.PolicyIds);

    // Checks a new policy and returns its principals' unique ids. The ids keep out later users with the same name.
    private Dictionary<string, string> PrincipalIdsOf(AwsCall call, string document)
    {
        try
        {
            var policy = SharedBackups.ReadPolicy(document).RequireValidAsNew("cloudhsm");
            var backup = RequireBackup(records.Current, call);
            if (policy.FindMisdirectedDenial(backup.Arn) is { } uselessDenial)
            {
                throw new PolicyException($"{uselessDenial}.");
            }

            var deletedPrincipals = backup.Policy is null ? [] : call.Rights.FindDeleted(SharedBackups.ReadPolicy(backup.Policy), backup.PolicyIds);

            // Accounts that only an Allow names get no id, so a backup can be shared with an account that is created later.
            var allowedAccounts = policy.Principals.Where(PrincipalBinding.IsAccount).Except(policy.PrincipalsInDenials);
            return call.Rights.Bind(policy.Principals.Except(allowedAccounts).Except(deletedPrincipals.Select(entry => entry.Id)));
        }
        catch (PolicyException malformed)
        {
            throw Refusal.Invalid($"The resource policy can't be used: {malformed.Message}");
        }
    }

    private BackupEntry Change(AwsCall call, Func<BackupEntry, BackupEntry> change)
    {
        var id = RequireBackup(records.Current, call).Backup;
        var changed = records.ChangeSettingsOfBackup(id, record => record.With(change(RequireBackup(record, call))));
        return RequireBackup(changed, call);
    }

    private static BackupEntry RequireBackup(ApiRecord record, AwsCall call)
    {
        var arn = call.Input.OptionalText("ResourceArn") ?? throw Refusal.Invalid("ResourceArn is required.");
        if (arn.Contains(":backup/", StringComparison.Ordinal))
        {
            return record.Backups.FirstOrDefault(backup => backup.Arn == Arns.InPartitionOf(call, arn) && backup.BelongsTo(call))
                ?? throw Refusal.NotFound("Resource", arn);
        }

        throw Refusal.Invalid($"{arn} is not a backup. Only backups have resource policies.");
    }
}
