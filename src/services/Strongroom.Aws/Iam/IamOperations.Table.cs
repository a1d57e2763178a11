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
    private const int DefaultSession = 3600;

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
            .With("CreateAccessKey", "UserName", UserArn, CreateAccessKey)
            .With("SimulatePrincipalPolicy", "KeyArn Current Proposed?", _ => "*", call => KeyPolicyPreview.Of(call, identities.Read(), time.GetUtcNow()));

        Add("CreateUser", "UserName", UserArn, (all, call) => all.WithUser(call.Caller.AccountId, call.Input.Text("UserName"), time.GetUtcNow()));
        Add("DeleteUser", "UserName", UserArn, (all, call) => all.WithoutUser(UserOf(all, call)));
        Add("UpdateAccessKey", "UserName AccessKeyId Status", UserArn, (all, call) =>
            all.WithKeyDisabled(KeyOf(all, call), call.Input.Text("Status") != "Active")
        );
        Add("DeleteAccessKey", "UserName AccessKeyId", UserArn, (all, call) => all.WithoutKey(KeyOf(all, call)));
        AddPolicies("User", UserArn, (all, call, change) => all.WithPolicies(UserOf(all, call), change(UserOf(all, call).Policies)));

        Add("CreateGroup", "GroupName", GroupArn, (all, call) => all.WithGroup(call.Caller.AccountId, call.Input.Text("GroupName")));
        Add("DeleteGroup", "GroupName", GroupArn, (all, call) => all.WithoutGroup(GroupOf(all, call)));
        Add("AddUserToGroup", "GroupName UserName", GroupArn, (all, call) =>
            With(all, call, group => group with { Members = [.. group.Members.Union([UserOf(all, call).Name])] })
        );
        Add("RemoveUserFromGroup", "GroupName UserName", GroupArn, (all, call) =>
            With(all, call, group => group with { Members = [.. group.Members.Except([UserOf(all, call).Name])] })
        );
        AddPolicies("Group", GroupArn, (all, call, change) => With(all, call, group => group with { Policies = change(group.Policies) }));

        Add("CreateRole", "RoleName PolicyDocument", RoleArn, (all, call) =>
            all.WithRole(call.Caller.AccountId, call.Input.Text("RoleName"), Document(call), DefaultSession, time.GetUtcNow())
        );
        Add("DeleteRole", "RoleName", RoleArn, (all, call) => all.WithoutRole(RoleOf(all, call)));
        Add("UpdateAssumeRolePolicy", "RoleName PolicyDocument", RoleArn, (all, call) => all.WithTrust(RoleOf(all, call), Document(call), null));
        AddPolicies("Role", RoleArn, (all, call, change) => all.WithPolicies(RoleOf(all, call), change(RoleOf(all, call).Policies)));
        return api;

        void Add(string name, string members, Func<AwsCall, string> resource, Func<IdentityRecord, AwsCall, IdentityRecord> change) =>
            api.With(name, members, resource, call => Change(all => change(all, call)));

        void AddPolicies(string kind, Func<AwsCall, string> resource, Func<IdentityRecord, AwsCall, Func<UserPolicy[], UserPolicy[]>, IdentityRecord> change)
        {
            Add($"Put{kind}Policy", $"{kind}Name PolicyName PolicyDocument", resource, (all, call) =>
                change(all, call, old =>
                    IdentityChanges.Add(old, new UserPolicy(call.Input.Text("PolicyName"), Document(call)), call.Input.Text($"{kind}Name"))
                )
            );
            Add($"Delete{kind}Policy", $"{kind}Name PolicyName", resource, (all, call) =>
                change(all, call, old => IdentityChanges.Remove(old, call.Input.Text("PolicyName")))
            );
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

    private static string Document(AwsCall call) => call.Input.Text("PolicyDocument");

    private static User UserOf(IdentityRecord all, AwsCall call) => all.Find(call.Caller.AccountId, call.Input.Text("UserName"));

    private static Group GroupOf(IdentityRecord all, AwsCall call) => all.FindGroup(call.Caller.AccountId, call.Input.Text("GroupName"));

    private static Role RoleOf(IdentityRecord all, AwsCall call) => all.FindRole(call.Caller.AccountId, call.Input.Text("RoleName"));

    private static IdentityRecord With(IdentityRecord all, AwsCall call, Func<Group, Group> change) => all.With(GroupOf(all, call), change(GroupOf(all, call)));

    // The permission is for the user, so the key must be one of that user's.
    private static string KeyOf(IdentityRecord all, AwsCall call) =>
        Array.Find(UserOf(all, call).Keys, key => key.Id == call.Input.Text("AccessKeyId"))?.Id
        ?? throw new IdentityException($"The Access Key with id {call.Input.Text("AccessKeyId")} cannot be found.");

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

    private JsonObject Change(Func<IdentityRecord, IdentityRecord> change)
    {
        Refusing(() => identities.Change(change));
        return [];
    }

    private JsonObject CreateAccessKey(AwsCall call)
    {
        var key = UniqueId.AccessKey(time.GetUtcNow());
        Change(all => all.WithKey(UserOf(all, call), key));
        return new JsonObject { ["AccessKeyId"] = key.Id, ["SecretAccessKey"] = key.Secret };
    }
}
