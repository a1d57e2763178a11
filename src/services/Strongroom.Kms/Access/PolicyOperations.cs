using System.Security.Cryptography;
using System.Text;
using Strongroom.Aws.Policies;
using Strongroom.Files;

namespace Strongroom.Kms.Access;

/// <summary>
/// GetKeyPolicy, PutKeyPolicy and ListKeyPolicies. Also ReplaceKeyPolicy, which AWS does not have: with it, the cluster's admins
/// replace a policy that locks everybody out.
/// </summary>
internal sealed class PolicyOperations(RecordStore records, KeyAccess access, KeyChange changes)
{
    public Task<JsonObject> GetAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call);
        CheckName(call);
        return Task.FromResult(new JsonObject { ["Policy"] = KeyPolicies.Show(call, key.Record), ["PolicyName"] = KeyPolicies.Name });
    }

    public Task<JsonObject> PutAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call).Record;
        CheckName(call);
        ManagedKeys.RequireCustomerKey(key);
        var wanted = KeyPolicies.Apply(call, key);
        return changes.ChangeAsync(call, old => WithPolicyOf(wanted, old), cancel);
    }

    /// <summary>
    /// Replaces a key's policy without asking that policy for permission. The caller's own policies must allow this, and the cluster's admins must
    /// have approved the new policy. Without an approval, nothing changes, and the answer contains the statement that the admins must approve.
    /// </summary>
    public async Task<JsonObject> ReplaceAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.RequireWithoutPolicy(call).Record;
        call.AddResource(key.Arn);
        RequestConditions.AddRequest(call, call.Operation);
        RequestConditions.AddKey(call, key);
        call.Rights.Require("kms:ReplaceKeyPolicy", key.Arn);
        ManagedKeys.RequireCustomerKey(key);
        var wanted = KeyPolicies.Apply(call, key);
        var statement = StatementOf(key, wanted);
        if (call.Input.Blob("Approval") is { } approval)
        {
            records.RequireApproval(statement, approval);
            await changes.ChangeAsync(key.Name, KeyNeed.None, Replace, cancel);
        }

        return new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["Policy"] = wanted.Policy,
            ["Statement"] = statement,
            ["IsReplaced"] = call.Input.ContainsKey("Approval"), // for the trail, which omits the approval
        };

        KeyRecord Replace(KeyRecord newest)
        {
            if (StatementOf(newest, wanted) != statement)
            {
                throw KmsErrors.KeyInState(key.Arn, "changed by somebody else: its policy is not the one that the admins wanted to replace");
            }

            return WithPolicyOf(wanted, newest);
        }
    }

    private static KeyRecord WithPolicyOf(KeyRecord source, KeyRecord key) => key with { Policy = source.Policy, PrincipalIds = source.PrincipalIds };

    // The text that admins approve. It has both policies' hashes, so an approval is void after a policy change.
    private static string StatementOf(KeyRecord old, KeyRecord wanted)
    {
        var hashes = $"replace the policy of KMS key {old.Arn}: SHA-256 of the new one {HashOf(wanted.Policy)}, of the old one {HashOf(old.Policy)}";
        return OperationTexts.Shorten($"{hashes}. The new policy: {OperationTexts.Escape(PolicyText.Format(wanted.Policy))}", OperationTexts.MaxLength);
    }

    private static string HashOf(string policy) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(policy)));

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        access.Require(call);
        var page = Paging.CreatePage(call, "PolicyNames", defaultLimit: 100, [KeyPolicies.Name], name => name, name => name);
        return Task.FromResult(page);
    }

    private static void CheckName(AwsCall call)
    {
        if (call.Input.OptionalText("PolicyName") is { } name && name != KeyPolicies.Name)
        {
            throw call.Operation == "PutKeyPolicy"
                ? KmsErrors.Invalid($"A key has only one policy. Use the policy name {KeyPolicies.Name}.")
                : KmsErrors.NotFound("No such policy exists");
        }
    }
}
