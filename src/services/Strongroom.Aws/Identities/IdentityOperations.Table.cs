using System.Globalization;
using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Identities;

/// <summary>Every change of accounts, users, roles and groups, with the names of AWS IAM. Commands and the console both use this table.</summary>
public static class IdentityOperations
{
    private const int DefaultSession = 3600;

    private static readonly Dictionary<string, Func<Call, IdentityRecord>> Table = new()
    {
        ["CreateAccount"] = CreateAccount,
        ["CreateUser"] = call => call.All.WithUser(call.Account, call["UserName"], call.Now, call.Optional("Path") ?? "/"),
        ["DeleteUser"] = call => call.All.WithoutUser(call.User),
        ["CreateAccessKey"] = CreateAccessKey,
        ["UpdateAccessKey"] = call => call.All.WithKeyDisabled(call.KeyId, call["Status"] != "Active"),
        ["DeleteAccessKey"] = call => call.All.WithoutKey(call.KeyId),
        ["PutUserPolicy"] = call => call.All.WithPolicies(call.User, call.Put(call.User.Policies, call.User.Name)),
        ["DeleteUserPolicy"] = call => call.All.WithPolicies(call.User, call.Delete(call.User.Policies)),
        ["CreateGroup"] = call => call.All.WithGroup(call.Account, call["GroupName"]),
        ["DeleteGroup"] = call => call.All.WithoutGroup(call.Group),
        ["AddUserToGroup"] = call => call.With(call.Group with { Members = [.. call.Group.Members.Union([call.User.Name])] }),
        ["RemoveUserFromGroup"] = call => call.With(call.Group with { Members = [.. call.Group.Members.Except([call.User.Name])] }),
        ["PutGroupPolicy"] = call => call.With(call.Group with { Policies = call.Put(call.Group.Policies, call.Group.Name) }),
        ["DeleteGroupPolicy"] = call => call.With(call.Group with { Policies = call.Delete(call.Group.Policies) }),
        ["CreateRole"] = call =>
            DescribeRole(
                call with
                {
                    All = call.All.WithRole(
                        call.Account,
                        call["RoleName"],
                        call["PolicyDocument"],
                        call.MaxSession ?? DefaultSession,
                        call.Now,
                        call.Optional("Path") ?? "/"
                    ),
                }
            ),
        ["UpdateAssumeRolePolicy"] = call => DescribeRole(call with { All = call.All.WithTrust(call.Role, call.Optional("PolicyDocument"), call.MaxSession) }),
        ["DeleteRole"] = call => call.All.WithoutRole(call.Role),
        ["PutRolePolicy"] = call => call.All.WithPolicies(call.Role, call.Put(call.Role.Policies, call.Role.Name)),
        ["DeleteRolePolicy"] = call => call.All.WithPolicies(call.Role, call.Delete(call.Role.Policies)),
    };

    /// <summary>Commits an operation, and returns its output. The caller has checked the permission.</summary>
    /// <exception cref="IdentityException">The operation is refused, or was not committed.</exception>
    public static Dictionary<string, string> Run(this IdentityStore identities, IdentityOperation operation, DateTimeOffset now)
    {
        var run = Table.GetValueOrDefault(operation.Name)
            ?? throw new IdentityException($"The servers don't know {operation.Name}. Restart them: strongroom up");
        Dictionary<string, string> output = [];
        identities.Change(all => run(new Call(all, operation, now, output)));
        return output;
    }

    private static IdentityRecord CreateAccount(Call call)
    {
        var number = call.Optional("AccountId");
        var changed = number is null ? call.All.WithAccount(out number) : call.All.WithAccount(number);
        call.Output["AccountId"] = number;
        return changed;
    }

    private static IdentityRecord CreateAccessKey(Call call)
    {
        var key = UniqueId.AccessKey(call.Now);
        (call.Output["AccessKeyId"], call.Output["SecretAccessKey"]) = (key.Id, key.Secret);
        return call.All.WithKey(call.User, key);
    }

    // UnknownPrincipals has one line for each principal of the trust policy that does not exist.
    private static IdentityRecord DescribeRole(Call call)
    {
        call.Output["Arn"] = call.Role.Arn;
        call.Output["UnknownPrincipals"] = string.Join('\n', ResourcePolicy.ParseTrust(call.Role.Trust).Principals.Where(name => !call.All.HasPrincipal(name)));
        return call.All;
    }

    private sealed record Call(IdentityRecord All, IdentityOperation Operation, DateTimeOffset Now, Dictionary<string, string> Output)
    {
        public string Account => All.Account(Operation.Account);

        public User User => All.Find(Account, this["UserName"]);

        public Group Group => All.FindGroup(Account, this["GroupName"]);

        public Role Role => All.FindRole(Account, this["RoleName"]);

        public int? MaxSession => Optional("MaxSessionDuration") is { } seconds ? int.Parse(seconds, CultureInfo.InvariantCulture) : null;

        // The console's permission is for a user, so the key must be one of that user's.
        public string KeyId =>
            Optional("UserName") is null || User.Keys.Any(key => key.Id == this["AccessKeyId"])
                ? this["AccessKeyId"]
                : throw new IdentityException($"The Access Key with id {this["AccessKeyId"]} cannot be found.");

        public string this[string member] => Optional(member) ?? throw new IdentityException($"{Operation.Name} needs {member}.");

        public string? Optional(string member) => Operation.Input.GetValueOrDefault(member);

        public IdentityRecord With(Group changed) => All.With(Group, changed);

        public UserPolicy[] Put(UserPolicy[] policies, string owner) =>
            IdentityChanges.Add(policies, new UserPolicy(this["PolicyName"], this["PolicyDocument"]), owner);

        public UserPolicy[] Delete(UserPolicy[] policies) => IdentityChanges.Remove(policies, this["PolicyName"]);
    }
}
