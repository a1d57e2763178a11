using System.Text.Json.Nodes;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;

namespace Strongroom.Aws.Iam;

/// <summary>The operations on the users, groups and roles of the caller's account, named as in AWS IAM.</summary>
public sealed class IamOperations(IdentityStore identities, TimeProvider time)
{
    private IdentityRecord Record => identities.Read().Record;

    public ConsoleApi CreateApi()
    {
        var documents = new IdentityDocuments(identities);
        var api = new ConsoleApi("iam")
            .AddOperation("ListUsers", "", _ => "*", documents.ListUsers)
            .AddOperation("ListGroups", "", _ => "*", documents.ListGroups)
            .AddOperation("ListRoles", "", _ => "*", documents.ListRoles)
            .AddOperation("GetUser", "UserName", ResourceOf, call => TranslateErrors(() => documents.Describe(call, UserOf(Record, call))))
            .AddOperation("GetGroup", "GroupName", ResourceOf, call => TranslateErrors(() => IdentityDocuments.Describe(call, GroupOf(Record, call))))
            .AddOperation("GetRole", "RoleName", ResourceOf, call => TranslateErrors(() => documents.Describe(call, RoleOf(Record, call))))
            // The KMS answers, so only this permission is checked here.
            .AddOperation("SimulatePrincipalPolicy", "", _ => "*", _ => []);

        Add("UserName", "CreateUser", "DeleteUser", "CreateAccessKey");
        Add("UserName AccessKeyId Status", "UpdateAccessKey");
        Add("UserName AccessKeyId", "DeleteAccessKey");
        AddPolicies("User");

        Add("GroupName", "CreateGroup", "DeleteGroup");
        Add("GroupName UserName", "AddUserToGroup", "RemoveUserFromGroup");
        AddPolicies("Group");

        Add("RoleName PolicyDocument", "CreateRole", "UpdateAssumeRolePolicy");
        Add("RoleName", "DeleteRole");
        AddPolicies("Role");
        return api;

        void Add(string members, params string[] names) =>
            Array.ForEach(names, name => api.AddOperation(name, members, ResourceOf, call => Run(call, members.Split(' '))));

        void AddPolicies(string kind)
        {
            Add($"{kind}Name PolicyName PolicyDocument", $"Put{kind}Policy");
            Add($"{kind}Name PolicyName", $"Delete{kind}Policy");
        }
    }

    /// <inheritdoc cref="IamTarget.Prepare"/>
    public string ResourceOf(AwsCall call) => IamTarget.Prepare(call, Record);

    /// <exception cref="AwsException">The user that the member UserName names does not exist.</exception>
    public User FindUser(AwsCall call) => TranslateErrors(() => UserOf(Record, call));

    private static User UserOf(IdentityRecord all, AwsCall call) => all.FindUser(call.Caller.AccountId, call.Input.Text("UserName"));

    private static Group GroupOf(IdentityRecord all, AwsCall call) => all.FindGroup(call.Caller.AccountId, call.Input.Text("GroupName"));

    private static Role RoleOf(IdentityRecord all, AwsCall call) => all.FindRole(call.Caller.AccountId, call.Input.Text("RoleName"));

    /// <summary>Turns a refused change into an error of the API.</summary>
    public static T TranslateErrors<T>(Func<T> work)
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

    private JsonObject Run(AwsCall call, string[] members)
    {
        var operation = new IdentityOperation(call.Operation, call.Caller.AccountId, members.ToDictionary(member => member, member => call.Input.Text(member)));
        Requester.Current = call.Caller.Arn;
        try
        {
            var output = TranslateErrors(() => identities.RunForCaller(operation, time.GetUtcNow()).Output);
            return new JsonObject(output.Select(member => KeyValuePair.Create(member.Key, (JsonNode?)member.Value)));
        }
        finally
        {
            Requester.Current = null;
        }
    }
}
