using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam policy</c> manages what users, roles and groups may do, in AWS's policy language.</summary>
internal static class PolicyCommands
{
    private static readonly Argument<string> Name = new("NAME") { Description = "the policy's name" };
    private static readonly Option<string> Document = NewOption.Required("--policy-file", "the policy, JSON", "FILE");

    /// <summary>
    /// One policy, as <c>--json</c> prints it. The document is the text that was given. User is empty if the policy belongs to a role or group.
    /// </summary>
    public sealed record PrintedPolicy(string Account, string User, string Name, string Document, string? Role = null, string? Group = null);

    public static Command Create() =>
        ExampleHelp.Group(
            "policy",
            "Manage policies. A user without a policy has no permissions.",
            "strongroom iam policy list --json",
            DeploymentCommand.Create(
                "create",
                "Give a user, role or group a policy. It replaces a policy with the same name.",
                "strongroom iam policy create clusters --user app --policy-file policy.json",
                PutAsync,
                IamCommand.Account,
                PolicyOwner.User,
                PolicyOwner.Role,
                PolicyOwner.Group,
                Name,
                Document
            ),
            DeploymentCommand.Create(
                "list",
                "List all policies. With --json, also show their documents.",
                "strongroom iam policy list --json",
                List,
                CommandLineOptions.Json
            ),
            DeploymentCommand.Create(
                "delete",
                "Remove a policy from a user, role or group. To detach a managed policy, give its ARN as the name.",
                "strongroom iam policy delete clusters --user app",
                DeleteAsync,
                IamCommand.Account,
                PolicyOwner.User,
                PolicyOwner.Role,
                PolicyOwner.Group,
                Name
            )
        );

    private static async Task PutAsync(ParseResult parsed, CancellationToken cancel)
    {
        var name = parsed.GetValue(Name)!;
        var file = parsed.GetValue(Document)!;
        var document = await PolicyFile.ReadAsync(file, cancel);
        await PolicyOwner.ChangeAsync(parsed, "Put", name, document, cancel);
        Screen.Done($"{PolicyOwner.NameOf(parsed)} has the policy {name}");
        foreach (var idleStatement in Policy.Parse(document).FindIneffective())
        {
            Screen.Warning($"The policy's {idleStatement}.");
        }
    }

    private static async Task DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        await PolicyOwner.ChangeAsync(parsed, "Delete", parsed.GetValue(Name), document: null, cancel);
        Screen.Done($"{PolicyOwner.NameOf(parsed)} no longer has the policy {parsed.GetValue(Name)}");
    }

    private static void List(ParseResult parsed)
    {
        var record = IamCommand.ReadRecord(parsed);
        PrintedPolicy[] policies =
        [
            .. from user in record.Users from policy in record.PoliciesOf(user) select new PrintedPolicy(user.Account, user.Name, policy.Name, policy.Document),
            .. from role in record.AllRoles()
            from policy in record.PoliciesOf(role)
            select new PrintedPolicy(role.Account, User: "", policy.Name, policy.Document, Role: role.Name),
            .. from userGroup in record.AllGroups()
            from policy in record.PoliciesOf(userGroup)
            select new PrintedPolicy(userGroup.Account, User: "", policy.Name, policy.Document, Group: userGroup.Name),
        ];
        Results.Print(parsed, policies, PrintedJson.Default.PrintedPolicyArray, ["policy", "of", "account"], RowOf);
    }

    private static Cell[] RowOf(PrintedPolicy policy) => [policy.Name, OwnerOf(policy), policy.Account];

    private static string OwnerOf(PrintedPolicy policy) =>
        policy switch
        {
            { Role: not null } => $"role {policy.Role}",
            { Group: not null } => $"group {policy.Group}",
            _ => policy.User,
        };
}
