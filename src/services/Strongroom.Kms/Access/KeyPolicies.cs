using Strongroom.Aws.Policies;

namespace Strongroom.Kms.Access;

/// <summary>Checks key policies before they are stored.</summary>
internal static class KeyPolicies
{
    /// <summary>The only name that a key policy can have.</summary>
    public const string Name = "default";

    /// <summary>Returns the key with the request's policy, or with the default policy.</summary>
    /// <exception cref="AwsException">The policy is not valid, names a principal that does not exist, or would lock the caller out.</exception>
    public static KeyRecord Apply(AwsCall call, KeyRecord key)
    {
        var document = Read(call, key);
        return key with { Policy = document, PrincipalIds = call.Rights.IdsOf(ResourcePolicy.Parse(document, ResourcePolicy.MaxKeyPolicyLength)) };
    }

    /// <summary>Describes the first statements that can never apply. Policies that many keys have are named once.</summary>
    public static string[] FindIdleStatements(KmsState state) =>
        [
            .. state
                .Keys.Where(key => key.Record.Service is null)
                .DistinctBy(key => key.Record.Policy)
                .SelectMany(key => key.Policy.FindIdleStatements().Select(idle => $"the policy of {key.Arn}: {idle}"))
                .Take(100),
        ];

    /// <summary>Returns the policy as clients see it. It names principals that no longer exist by their unique ids.</summary>
    public static string Show(AwsCall call, KeyRecord key) => call.Rights.Show(key.Policy, key.PrincipalIds);

    /// <summary>Returns the request's policy, or the default policy.</summary>
    /// <exception cref="AwsException">The policy is not valid, names a principal that does not exist, or would lock the caller out.</exception>
    private static string Read(AwsCall call, KeyRecord key)
    {
        if (call.Input.OptionalText("Policy") is not { } document)
        {
            return DefaultKeyPolicy.Of(key.Account, key.Region);
        }

        if (ResourcePolicy.LengthOf(document) > ResourcePolicy.MaxKeyPolicyLength)
        {
            throw KmsErrors.Limit($"The key policy has more than {ResourcePolicy.MaxKeyPolicyLength} characters, white space not counted.");
        }

        ResourcePolicy policy;
        try
        {
            policy = ResourcePolicy.Parse(document, ResourcePolicy.MaxKeyPolicyLength).RequireNew();
        }
        catch (PolicyException malformed)
        {
            throw KmsErrors.Policy(malformed.Message);
        }

        // GetKeyPolicy shows a deleted principal by its unique id. That id may stay, so that people can save the policy that they have read.
        var kept = call.Operation is "PutKeyPolicy" or "ReplaceKeyPolicy" or "DescribeKeyAccess" ? DeletedPrincipal.AllIn(call, key) : [];
        if (policy.Principals.Where(principal => !call.Rights.Knows(principal)).Except(kept.Select(one => one.Id)).ToArray() is [_, ..] unknown)
        {
            // Programs compare AWS's message, so only the preview names the principals.
            throw KmsErrors.Policy(
                call.Operation == "DescribeKeyAccess"
                    ? $"These principals do not exist: {string.Join(", ", unknown)}"
                    : "Policy contains a statement with one or more invalid principals."
            );
        }

        return call.Input.Flag("BypassPolicyLockoutSafetyCheck") || CanChange(call, key, policy)
            ? document
            : throw KmsErrors.Policy("The new key policy will not allow you to update the key policy in the future.");
    }

    /// <summary>Whether the caller could change a policy again. The values of the request's condition keys must already be set.</summary>
    public static bool CanChange(AwsCall call, KeyRecord key, ResourcePolicy policy)
    {
        const string Action = "kms:PutKeyPolicy";
        var decision = policy.Decide(call.Caller, new PolicyRequest(Action, key.Arn, call.Rights.Context));
        return !decision.IsDenied && (decision.AllowsCaller || (decision.AllowsAccount && call.Rights.Decide(Action, key.Arn) == Decision.Allowed));
    }
}
