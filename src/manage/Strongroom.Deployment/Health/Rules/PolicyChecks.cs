using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Names the statements of stored policies that can never apply.</summary>
internal static class PolicyChecks
{
    private const int MaxShown = 20;

    /// <param name="ofKeys">The KMS's own findings.</param>
    public static IEnumerable<Finding> Find(Layout layout, string[] ofKeys)
    {
        string[] all = [.. OfIdentities(new EndpointFiles(layout)), .. ofKeys];
        return all.Take(MaxShown)
            .Concat(all.Length > MaxShown ? [$"at least {all.Length - MaxShown} more statements never apply"] : [])
            .Select(text => new Finding(FindingKind.IdleStatement, "policies", Printable.Text(text)));
    }

    private static string[] OfIdentities(EndpointFiles endpoint)
    {
        try
        {
            if (!endpoint.Exist)
            {
                return [];
            }

            var all = endpoint.Identities.Read().Record;
            return
            [
                .. all.Users.SelectMany(user => Of(user.Arn, user.Policies)),
                .. all.AllGroups().SelectMany(group => Of($"the group {group.Name}", group.Policies)),
                .. all.AllRoles().SelectMany(role => Of(role.Arn, role.Policies)),
                .. all.AllManagedPolicies().SelectMany(policy => Of($"the account {policy.Account}", [new(policy.Name, policy.Document)])),
                .. all.AllRoles().SelectMany(role => role.FindIdleTrust().Select(idle => $"the trust policy of {role.Arn}: {idle}")),
            ];
        }
        catch (Exception unreadable) when (unreadable is IdentityException or PolicyException or IOException or UnauthorizedAccessException)
        {
            return []; // The endpoint's state has the cause.
        }
    }

    private static IEnumerable<string> Of(string owner, UserPolicy[] policies) =>
        policies.SelectMany(policy => Policy.Parse(policy.Document).FindIdleStatements().Select(idle => $"the policy {policy.Name} of {owner}: {idle}"));
}
