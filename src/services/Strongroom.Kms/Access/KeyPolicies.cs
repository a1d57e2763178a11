using Strongroom.Aws.Identities;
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
        if (call.Input.OptionalText("Policy") is not { } document)
        {
            return key with { Policy = DefaultKeyPolicy.Create(key.Account, key.Region), PrincipalIds = [] };
        }

        var policy = Read(document);
        if (policy.FindMisdirectedDenial(key.Arn, key.IsMultiRegion) is { } uselessDenial)
        {
            throw KmsErrors.MalformedPolicy($"The policy's {uselessDenial}.");
        }

        var ids = FindPrincipalIds(call, key, policy);
        if (!call.Input.Flag("BypassPolicyLockoutSafetyCheck") && !CanChange(call, key, policy))
        {
            throw KmsErrors.MalformedPolicy("The new key policy will not allow you to update the key policy in the future.");
        }

        return key with
        {
            Policy = document,
            PrincipalIds = ids,
        };
    }

    /// <summary>Describes the first few statements that can never apply.</summary>
    /// <remarks>A shared policy is listed once, but a misdirected Deny is listed for each key.</remarks>
    public static string[] FindIneffective(KmsState state) =>
        [.. DescribeFindings(state, key => key.Policy.FindIneffective()), .. FindMisdirectedDenials(state).Take(100)];

    /// <summary>Lists the first few stored policies that are no longer accepted, or whose meaning has changed.</summary>
    public static string[] FindOutdated(KmsState state) =>
        DescribeFindings(state, key =>
            PrincipalBinding
                .FindUnbound(key.Policy, ids: null)
                .Select(name => $"{name} was stored without its unique id")
                .Concat(key.Policy.FindOutdated("kms"))
        );

    /// <summary>Returns the policy as clients see it. It names principals that no longer exist by their unique ids.</summary>
    public static string Show(AwsCall call, KeyRecord key) => call.Rights.Show(key.Policy, key.PrincipalIds);

    /// <summary>Whether the caller could change a policy again. The values of the request's condition keys must already be set.</summary>
    public static bool CanChange(AwsCall call, KeyRecord key, ResourcePolicy policy)
    {
        const string Action = "kms:PutKeyPolicy";
        var decision = policy.Decide(call.Caller, new PolicyRequest(Action, key.Arn, call.Rights.Context));
        bool IsAllowedByOwnPolicies() => call.Rights.Decide(Action, key.Arn) == Decision.Allowed;
        return !decision.IsDenied && (decision.AllowsCaller || (decision.AllowsAccount && IsAllowedByOwnPolicies()));
    }

    // Finds Deny statements whose Resource does not match their key. Checks each key, because replicas have other ARNs.
    private static IEnumerable<string> FindMisdirectedDenials(KmsState state) =>
        from key in state.Keys
        where key.Record.Policy.Contains("Deny", StringComparison.Ordinal)
        let found = key.Policy.FindMisdirectedDenial(key.Arn)
        where found is not null
        select $"the policy of {key.Arn}: {found}";

    private static string[] DescribeFindings(KmsState state, Func<KnownKey, IEnumerable<string>> find)
    {
        var onePerPolicy = state.Keys.Where(key => key.Record.Service is null).DistinctBy(key => key.Record.Policy);
        return [.. onePerPolicy.SelectMany(find, (key, found) => $"the policy of {key.Arn}: {found}").Take(100)];
    }

    private static ResourcePolicy Read(string document)
    {
        if (ResourcePolicy.LengthOf(document) > ResourcePolicy.MaxKeyPolicyLength)
        {
            throw KmsErrors.LimitExceeded($"The key policy has more than {ResourcePolicy.MaxKeyPolicyLength} characters, white space not counted.");
        }

        try
        {
            return ResourcePolicy.Parse(document, ResourcePolicy.MaxKeyPolicyLength).RequireValidAsNew("kms");
        }
        catch (PolicyException malformed)
        {
            throw KmsErrors.MalformedPolicy(malformed.Message);
        }
    }

    // Returns the unique ids of the policy's principals. An existing key's policy may still list deleted principals.
    private static Dictionary<string, string> FindPrincipalIds(AwsCall call, KeyRecord key, ResourcePolicy policy)
    {
        var deleted = call.Operation is "PutKeyPolicy" or "ReplaceKeyPolicy" or "DescribeKeyAccess" ? DeletedPrincipal.AllIn(call, key) : [];
        try
        {
            return call.Rights.Bind(policy.Principals.Except(deleted.Select(principal => principal.Id)));
        }
        catch (PolicyException unknown)
        {
            // The first sentence is AWS's wording. Programs search for it.
            throw KmsErrors.MalformedPolicy($"Policy contains a statement with one or more invalid principals. {unknown.Message}");
        }
    }
}
