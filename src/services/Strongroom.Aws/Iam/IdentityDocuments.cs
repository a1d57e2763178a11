using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Iam;

/// <summary>Users, groups and roles as the console gets them. Parts for which AWS has a permission of their own are left out without it.</summary>
internal sealed class IdentityDocuments(IdentityStore identities)
{
    private IdentityRecord Record => identities.Read().Record;

    public static JsonObject Describe(AwsCall call, Group group) =>
        new()
        {
            ["Arn"] = group.Arn,
            ["Members"] = Members.TextArray(group.Members),
            ["Policies"] = IfAllowed(call, "GetGroupPolicy", group.Arn, () => DescribePolicies(group.Policies)),
            ["Attached"] = IfAllowed(call, "ListAttachedGroupPolicies", group.Arn, () => Arns(group.Attached)),
        };

    public JsonObject Describe(AwsCall call, User user) =>
        new()
        {
            ["Arn"] = user.Arn,
            ["Id"] = user.Id,
            ["Created"] = Members.Seconds(user.Created),
            ["Groups"] = IfAllowed(call, "ListGroupsForUser", user.Arn, () =>
                Members.TextArray(GroupsInAccount(call).Where(group => group.Members.Contains(user.Name)).Select(group => group.Name))
            ),
            ["Policies"] = IfAllowed(call, "GetUserPolicy", user.Arn, () => DescribePolicies(user.Policies)),
            ["Attached"] = IfAllowed(call, "ListAttachedUserPolicies", user.Arn, () => Arns(user.Attached)),
            ["AccessKeys"] = IfAllowed(call, "ListAccessKeys", user.Arn, () => DescribeAccessKeys(user)),
        };

    public JsonObject Describe(AwsCall call, Role role) =>
        new()
        {
            ["Arn"] = role.Arn,
            ["Id"] = role.Id,
            ["Created"] = Members.Seconds(role.Created),
            ["MaxSessionDuration"] = role.LongestSession,
            ["Trust"] = Record.Show(role.Trust, role.TrustedIds),
            ["Policies"] = IfAllowed(call, "GetRolePolicy", role.Arn, () => DescribePolicies(role.Policies)),
            ["Attached"] = IfAllowed(call, "ListAttachedRolePolicies", role.Arn, () => Arns(role.Attached)),
        };

    public JsonObject ListUsers(AwsCall call) =>
        ToSortedList(Record.Users.Where(user => user.Account == call.Caller.AccountId).Select(user => (user.Name, user.Arn, (DateTimeOffset?)user.Created)));

    public JsonObject ListRoles(AwsCall call) =>
        ToSortedList(
            Record.AllRoles().Where(role => role.Account == call.Caller.AccountId).Select(role => (role.Name, role.Arn, (DateTimeOffset?)role.Created))
        );

    public JsonObject ListGroups(AwsCall call) => ToSortedList(GroupsInAccount(call).Select(group => (group.Name, group.Arn, (DateTimeOffset?)null)));

    private static JsonObject ToSortedList(IEnumerable<(string Name, string Arn, DateTimeOffset? Created)> all)
    {
        var items = all.OrderBy(entity => entity.Name, StringComparer.OrdinalIgnoreCase)
            .Select(entity => new JsonObject
            {
                ["Name"] = entity.Name,
                ["Arn"] = entity.Arn,
                ["Created"] = entity.Created is { } created ? Members.Seconds(created) : null,
            });
        return new() { ["Items"] = Members.Array(items) };
    }

    private static JsonArray? IfAllowed(AwsCall call, string operation, string arn, Func<JsonArray> part) =>
        call.Rights.Decide($"iam:{operation}", arn) == Decision.Allowed ? part() : null;

    private static JsonArray Arns(string[]? attached) => Members.TextArray(attached ?? []);

    private static JsonArray DescribePolicies(UserPolicy[] policies) =>
        Members.Array(policies.Select(policy => new JsonObject { ["Name"] = policy.Name, ["Document"] = policy.Document }));

    private IEnumerable<Group> GroupsInAccount(AwsCall call) => Record.AllGroups().Where(group => group.Account == call.Caller.AccountId);

    private JsonArray DescribeAccessKeys(User user)
    {
        var uses = new SharedKeyUses(identities.Records).Read();
        return Members.Array(
            user.Keys.Select(key => new JsonObject
            {
                ["Id"] = key.Id,
                ["Status"] = key.IsDisabled ? "Inactive" : "Active",
                ["Created"] = Members.Seconds(key.Created),
                ["LastUsed"] = uses.GetValueOrDefault(key.Id) is { } use ? Members.Seconds(use.Time) : null,
                ["LastService"] = uses.GetValueOrDefault(key.Id)?.Service,
            })
        );
    }
}
