using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Aws.Requests;

namespace Strongroom.Aws.Iam;

/// <summary>The output of each operation of the IAM API.</summary>
/// <param name="found">Has the identities after the operation.</param>
internal sealed class IamAnswers(AwsCall call, IdentityCall found, DeploymentRecords records)
{
    private const int DefaultPage = 100;

    private readonly IdentityRecord _all = found.All;
    private readonly IamShapes _shapes = new(found.All, call.Region);

    private IPolicyHolder Holder
    {
        get
        {
            if (found.Optional("GroupName") is not null)
            {
                return found.Group;
            }

            return found.Optional("RoleName") is not null ? found.Role : found.User;
        }
    }

    // No policy is a permissions boundary here.
    private bool WantsBoundaries => found.Optional("PolicyUsageFilter") == "PermissionsBoundary";

    public JsonObject Write() =>
        call.Operation switch
        {
            "CreateUser" or "GetUser" => new() { ["User"] = _shapes.DescribeWithTags(found.User) },
            "CreateRole" or "GetRole" or "UpdateRoleDescription" => new() { ["Role"] = _shapes.DescribeWithTags(found.Role) },
            "CreatePolicy" or "GetPolicy" => new() { ["Policy"] = _shapes.DescribeWithTags(found.Policy) },
            "CreateGroup" => new() { ["Group"] = _shapes.Describe(found.Group) },
            "GetGroup" => WithMember(ListEntities("Users", MembersOf(found.Group)), "Group", _shapes.Describe(found.Group)),
            "ListUsers" => ListEntities("Users", _all.Users),
            "ListRoles" => ListEntities("Roles", _all.AllRoles()),
            "ListGroups" => ListEntities("Groups", _all.AllGroups()),
            "ListGroupsForUser" => ListEntities("Groups", _all.GroupsOf(found.User)),
            "ListPolicies" => ListEntities("Policies", _all.AllManagedPolicies().Where(MatchesPolicyFilters)),
            "ListEntitiesForPolicy" => ListHolders(found.Policy),

            "CreateAccessKey" => new()
            {
                ["AccessKey"] = WithMember(IamShapes.Describe(found.User, found.User.Keys[^1]), "SecretAccessKey", found.Output["SecretAccessKey"]),
            },
            "GetAccessKeyLastUsed" => DescribeLastUse(found["AccessKeyId"]),
            "ListAccessKeys" => WritePage("AccessKeyMetadata", found.User.Keys, key => key.Id, key => IamShapes.Describe(found.User, key)),

            "GetUserPolicy" or "GetGroupPolicy" or "GetRolePolicy" => IamShapes.DescribeInlinePolicy(Holder, found["PolicyName"]),
            "ListUserPolicies" or "ListGroupPolicies" or "ListRolePolicies" => WritePage(
                "PolicyNames",
                Holder.Policies,
                policy => policy.Name,
                policy => policy.Name
            ),
            "ListAttachedUserPolicies" or "ListAttachedGroupPolicies" or "ListAttachedRolePolicies" => WritePage(
                "AttachedPolicies",
                FilterByAccountAndPath((Holder.Attached ?? []).Select(arn => _all.FindManagedPolicy(found.Account, arn))),
                policy => policy.Name,
                policy => new JsonObject { ["PolicyName"] = policy.Name, ["PolicyArn"] = _shapes.ArnOf(policy) }
            ),

            "CreatePolicyVersion" => new() { ["PolicyVersion"] = IamShapes.Describe(found.Policy, found.Policy.Versions[^1]) },
            "GetPolicyVersion" => new()
            {
                ["PolicyVersion"] = IamShapes.Describe(found.Policy, found.Policy.FindVersion(found["VersionId"]), withDocument: true),
            },
            "ListPolicyVersions" => WritePage("Versions", found.Policy.Versions, NewestFirstSortKey, version => IamShapes.Describe(found.Policy, version)),

            "CreateOpenIDConnectProvider" => new()
            {
                ["OpenIDConnectProviderArn"] = _shapes.ArnOf(found.Provider),
                ["Tags"] = IamShapes.TagsOf(found.Provider),
            },
            "GetOpenIDConnectProvider" => IamShapes.DescribeProvider(found.Provider),
            "ListOpenIDConnectProviders" => new()
            {
                ["OpenIDConnectProviderList"] = Members.Array(
                    FilterByAccountAndPath(_all.AllProviders()).Select(oidc => new JsonObject { ["Arn"] = _shapes.ArnOf(oidc) })
                ),
            },

            "ListUserTags" => ListTags(found.User),
            "ListRoleTags" => ListTags(found.Role),
            "ListPolicyTags" => ListTags(found.Policy),
            "ListOpenIDConnectProviderTags" => ListTags(found.Provider),

            // Terraform calls this before it deletes a role. The list is always empty, but the role must exist.
            "ListInstanceProfilesForRole" when found.Role is not null => ListEntities("InstanceProfiles", []),
            _ => [],
        };

    private static JsonObject WithMember(JsonObject answer, string member, JsonNode value)
    {
        answer[member] = value;
        return answer;
    }

    private IEnumerable<User> MembersOf(Group group)
    {
        var members = group.Members.Select(name => (found.Account, name));
        return _all.Users.IntersectBy(members, user => (user.Account, user.Name));
    }

    // Returns a key that sorts the highest version (v1, v2, …) first.
    private static string NewestFirstSortKey(PolicyVersion version) =>
        $"{int.MaxValue - int.Parse(version.Id[1..], System.Globalization.CultureInfo.InvariantCulture):D10}";

    private JsonObject DescribeLastUse(string keyId)
    {
        var owner = _all.FindOwner(found.Account, keyId) ?? throw IdentityException.Missing($"The Access Key with id {keyId} cannot be found.");
        var use = new SharedKeyUses(records).Read().GetValueOrDefault(keyId);
        return new()
        {
            ["UserName"] = owner.Name,
            ["AccessKeyLastUsed"] = new JsonObject
            {
                ["LastUsedDate"] = use?.Time.ToUnixTimeSeconds(),
                ["ServiceName"] = use?.Service ?? "N/A",
                ["Region"] = use?.Region ?? "N/A",
            },
        };
    }

    private bool WantsOnlyAttached => call.Input.Flag("OnlyAttached") || found.Optional("PolicyUsageFilter") is not null;

    // Applies the filters of ListPolicies. No policy here belongs to AWS or is a permissions boundary.
    private bool MatchesPolicyFilters(ManagedPolicy policy) =>
        found.Optional("Scope") != "AWS" && !WantsBoundaries && (!WantsOnlyAttached || _all.HoldersOf(policy.Arn).Any());

    private IEnumerable<IIamEntity> FilterByAccountAndPath(IEnumerable<IIamEntity> all) =>
        all.Where(item => item.Account == call.Caller.AccountId && HasWantedPath(item));

    private bool HasWantedPath(IIamEntity entity) => (entity.Path ?? "/").StartsWith(found.Optional("PathPrefix") ?? "/", StringComparison.Ordinal);

    private JsonObject ListEntities(string member, IEnumerable<IIamEntity> all) =>
        WritePage(member, FilterByAccountAndPath(all), item => item.Name, _shapes.Describe);

    private JsonObject ListTags(IIamEntity entity) => WritePage("Tags", entity.Tags ?? [], tag => tag.Key, IamShapes.Tag);

    private JsonObject ListHolders(ManagedPolicy policy)
    {
        var kindFilter = found.Optional("EntityFilter");
        bool HasWantedKind(IIamEntity holder) => kindFilter is null || kindFilter == IamShapes.KindOf(holder);
        var holders = FilterByAccountAndPath(_all.HoldersOf(policy.Arn));
        var wanted = WantsBoundaries ? [] : holders.Where(HasWantedKind); // No policy is a permissions boundary here.
        var (page, answer) = CutPage(wanted, item => $"{IamShapes.KindOf(item)}/{item.Name}");
        foreach (var kind in (string[])["User", "Group", "Role"])
        {
            answer[$"Policy{kind}s"] = Members.Array(page.Where(item => IamShapes.KindOf(item) == kind).Select(IamShapes.NameAndId));
        }

        return answer;
    }

    private JsonObject WritePage<T>(string member, IEnumerable<T> all, Func<T, string> keyOf, Func<T, JsonNode> write)
    {
        var (page, answer) = CutPage(all, keyOf);
        return WithMember(answer, member, Members.Array(page.Select(write)));
    }

    // Sorts the items by key and returns the page after the request's Marker.
    // The answer has only IsTruncated and Marker. The caller adds the items.
    private (T[] Page, JsonObject Answer) CutPage<T>(IEnumerable<T> all, Func<T, string> keyOf)
    {
        var lastKey = found.Optional("Marker") is { } marker
            ? PageToken.Read(call, marker) ?? throw IdentityException.Invalid("Invalid Marker. Use the one from the previous page.")
            : "";
        var size = call.Input.Number("MaxItems") ?? DefaultPage;
        T[] remaining = [.. all.Where(item => string.CompareOrdinal(keyOf(item), lastKey) > 0).OrderBy(keyOf, StringComparer.Ordinal)];
        var isTruncated = remaining.Length > size;
        var nextMarker = isTruncated ? PageToken.Write(call, keyOf(remaining[size - 1])) : null;
        return ([.. remaining.Take(size)], new() { ["IsTruncated"] = isTruncated, ["Marker"] = nextMarker });
    }
}
