using System.Text.Json.Nodes;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Iam;

/// <summary>
/// The operations on the users, groups and roles of the caller's account. Permissions and resources have the names that they have in AWS IAM.
/// </summary>
/// <param name="time">The clock for dates of creation.</param>
public sealed class IamOperations(IdentityStore identities, TimeProvider time)
{
    private IdentityRecord Record => identities.Read().Record;

    public ConsoleApi CreateApi()
    {
        var shown = new IdentityDocuments(identities);
        var api = new ConsoleApi("iam")
            .With("ListUsers", "", _ => "*", shown.ListUsers)
            .With("ListGroups", "", _ => "*", shown.ListGroups)
            .With("ListRoles", "", _ => "*", shown.ListRoles)
            .With("GetUser", "UserName", UserArn, call => Refusing(() => shown.Of(call, UserOf(Record, call))))
            .With("GetGroup", "GroupName", GroupArn, call => Refusing(() => IdentityDocuments.Of(call, GroupOf(Record, call), GroupArn(call))))
            .With("GetRole", "RoleName", RoleArn, call => Refusing(() => shown.Of(call, RoleOf(Record, call))))
            // The KMS answers, so only this permission is checked here.
            .With("SimulatePrincipalPolicy", "", _ => "*", _ => []);

        Add("UserName", UserArn, "CreateUser", "DeleteUser", "CreateAccessKey");
        Add("UserName AccessKeyId Status", UserArn, "UpdateAccessKey");
        Add("UserName AccessKeyId", UserArn, "DeleteAccessKey");
        AddPolicies("User", UserArn);

        Add("GroupName", GroupArn, "CreateGroup", "DeleteGroup");
        Add("GroupName UserName", GroupArn, "AddUserToGroup", "RemoveUserFromGroup");
        AddPolicies("Group", GroupArn);

        Add("RoleName PolicyDocument", RoleArn, "CreateRole", "UpdateAssumeRolePolicy");
        Add("RoleName", RoleArn, "DeleteRole");
        AddPolicies("Role", RoleArn);
        return api;

        void Add(string members, Func<AwsCall, string> resource, params string[] names) =>
            Array.ForEach(names, name => api.With(name, members, resource, call => Run(call, members.Split(' '))));

        void AddPolicies(string kind, Func<AwsCall, string> resource)
        {
            Add($"{kind}Name PolicyName PolicyDocument", resource, $"Put{kind}Policy");
            Add($"{kind}Name PolicyName", resource, $"Delete{kind}Policy");
        }
    }

    /// <summary>Returns the ARN of the user that the member UserName names, even if that user does not exist.</summary>
    public string UserArn(AwsCall call) =>
        Array.Find(Record.Users, user => user.Account == call.Caller.AccountId && user.Name == call.Input.Text("UserName"))?.Arn
        ?? Arn(call, "user", "UserName");

    /// <exception cref="AwsException">The user that the member UserName names does not exist.</exception>
    public User FindUser(AwsCall call) => Refusing(() => UserOf(Record, call));

    private static string Arn(AwsCall call, string kind, string member) => $"arn:aws:iam::{call.Caller.AccountId}:{kind}/{call.Input.Text(member)}";

    private static string GroupArn(AwsCall call) => Arn(call, "group", "GroupName");

    private static User UserOf(IdentityRecord all, AwsCall call) => all.Find(call.Caller.AccountId, call.Input.Text("UserName"));

    private static Group GroupOf(IdentityRecord all, AwsCall call) => all.FindGroup(call.Caller.AccountId, call.Input.Text("GroupName"));

    private static Role RoleOf(IdentityRecord all, AwsCall call) => all.FindRole(call.Caller.AccountId, call.Input.Text("RoleName"));

    private static T Refusing<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (IdentityException refusal)
        {
            throw new AwsException("InvalidInput", refusal.Message);
        }
    }

    private string RoleArn(AwsCall call) =>
        Array.Find(Record.AllRoles(), role => role.Account == call.Caller.AccountId && role.Name == call.Input.Text("RoleName"))?.Arn
        ?? Arn(call, "role", "RoleName");

    private JsonObject Run(AwsCall call, string[] members)
    {
        var operation = new IdentityOperation(call.Operation, call.Caller.AccountId, members.ToDictionary(member => member, member => call.Input.Text(member)));
        return new(Refusing(() => identities.Run(operation, time.GetUtcNow())).Select(member => KeyValuePair.Create(member.Key, (JsonNode?)member.Value)));
    }
}
