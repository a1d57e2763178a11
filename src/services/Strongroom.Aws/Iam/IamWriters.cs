using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Iam;

/// <summary>Finds the users, groups and roles that gain power when the IAM API is turned on.</summary>
public static class IamWriters
{
    /// <summary>Returns the ARNs of entities with an Allow for an IAM change.</summary>
    /// <remarks>Resources, conditions and denials are ignored.</remarks>
    public static IEnumerable<string> Find(IdentityRecord record)
    {
        string[] actions = [.. ServiceModel.Iam.Operations.Keys.Where(name => !DelegatedCall.IsReadOnly(name)).Select(name => $"iam:{name}")];
        bool AllowsAnyChange(UserPolicy policy) => actions.Any(Policy.Parse(policy.Document).MayAllow);
        return record.Holders().Where(holder => record.PoliciesOf(holder).Any(AllowsAnyChange)).Select(holder => holder.Arn);
    }
}
