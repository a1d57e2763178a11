using Strongroom.Aws.Identities;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam group</c> manages groups. The policies of a group apply to all users in the group.</summary>
internal static class GroupCommands
{
    private static readonly Argument<string> Group = new("GROUP") { Description = "the group's name" };

    public static Command Create() =>
        ExampleHelp.Group(
            "group",
            "Manage groups, which give several users the same policies.",
            "strongroom iam group list",
            DeploymentCommand.Create("create", "Create a group.", "strongroom iam group create auditors", CreateGroup, IamCommand.Account, Group),
            DeploymentCommand.Create(
                "add",
                "Add a user.",
                "strongroom iam group add auditors --user app",
                AddUserAsync,
                IamCommand.Account,
                Group,
                IamCommand.User
            ),
            DeploymentCommand.Create(
                "remove",
                "Remove a user.",
                "strongroom iam group remove auditors --user app",
                RemoveUserAsync,
                IamCommand.Account,
                Group,
                IamCommand.User
            ),
            DeploymentCommand.Create("list", "List the groups of all accounts.", "strongroom iam group list", List, CommandLineOptions.Json),
            DeploymentCommand.Create(
                "delete",
                "Delete a group with its policies. Its users stay.",
                "strongroom iam group delete auditors",
                Delete,
                IamCommand.Account,
                Group
            )
        );

    private static Task CreateGroup(ParseResult parsed, CancellationToken cancel) => RunAsync(parsed, "CreateGroup", user: null, "created the group", cancel);

    private static Task AddUserAsync(ParseResult parsed, CancellationToken cancel) =>
        RunAsync(parsed, "AddUserToGroup", parsed.GetValue(IamCommand.User), "is in the group", cancel);

    private static Task RemoveUserAsync(ParseResult parsed, CancellationToken cancel) =>
        RunAsync(parsed, "RemoveUserFromGroup", parsed.GetValue(IamCommand.User), "is not in the group", cancel);

    private static Task Delete(ParseResult parsed, CancellationToken cancel) => RunAsync(parsed, "DeleteGroup", user: null, "deleted the group", cancel);

    private static void List(ParseResult parsed)
    {
        var record = IamCommand.ReadRecord(parsed);
        Results.Print(parsed, ["group", "account", "users", "policies"], record.AllGroups(), group =>
            [group.Name, group.Account, Cell.List(group.Members), Cell.List(record.PoliciesOf(group).Select(policy => policy.Name))]
        );
    }

    // Runs an IAM operation on the group, and prints a line such as "app is in the group auditors".
    private static async Task RunAsync(ParseResult parsed, string operation, string? user, string outcome, CancellationToken cancel)
    {
        await IamCommand.RunOperationAsync(parsed, operation, cancel, ("GroupName", parsed.GetValue(Group)), ("UserName", user));
        Screen.Done($"{user} {outcome} {parsed.GetValue(Group)}".TrimStart());
    }
}
