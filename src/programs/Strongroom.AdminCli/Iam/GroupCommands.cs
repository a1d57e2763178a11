using Strongroom.Aws.Identities;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam group</c> manages groups. The policies of a group apply to all users in the group.</summary>
internal static class GroupCommands
{
    private static readonly Option<string> Group = new("--group")
    {
        Description = "the group's name",
        HelpName = "GROUP",
        Required = true,
    };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("group", "Manage groups, which give several users the same policies.")
            {
                CommandLineOptions.Command(
                    "create",
                    "Create a group.",
                    "strongroom iam group create --group auditors",
                    CreateGroup,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    Group
                ),
                CommandLineOptions.Command(
                    "add",
                    "Add a user.",
                    "strongroom iam group add --group auditors --user app",
                    Add,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    Group,
                    IamCommand.User
                ),
                CommandLineOptions.Command(
                    "remove",
                    "Remove a user.",
                    "strongroom iam group remove --group auditors --user app",
                    Remove,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    Group,
                    IamCommand.User
                ),
                CommandLineOptions.Command(
                    "list",
                    "List the groups of all accounts.",
                    "strongroom iam group list",
                    List,
                    CommandLineOptions.Directory,
                    CommandLineOptions.Json
                ),
                CommandLineOptions.Command(
                    "delete",
                    "Delete a group with its policies. Its users stay.",
                    "strongroom iam group delete --group auditors",
                    Delete,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    Group
                ),
            },
            "strongroom iam group list"
        );

    private static Task<int> CreateGroup(ParseResult parsed, CancellationToken cancel) => RunAsync(parsed, "CreateGroup", null, "created the group", cancel);

    private static Task<int> Add(ParseResult parsed, CancellationToken cancel) =>
        RunAsync(parsed, "AddUserToGroup", parsed.GetValue(IamCommand.User), "is in the group", cancel);

    private static Task<int> Remove(ParseResult parsed, CancellationToken cancel) =>
        RunAsync(parsed, "RemoveUserFromGroup", parsed.GetValue(IamCommand.User), "is not in the group", cancel);

    private static Task<int> Delete(ParseResult parsed, CancellationToken cancel) => RunAsync(parsed, "DeleteGroup", null, "deleted the group", cancel);

    private static Task<int> List(ParseResult parsed, CancellationToken cancel)
    {
        var record = IamCommand.Open(parsed).Read().Record;
        Results.Print(
            parsed,
            ["group", "account", "users", "policies"],
            [
                .. record
                    .AllGroups()
                    .Select(group =>
                        new Cell[] { group.Name, group.Account, Cell.List(group.Members), Cell.List(record.PoliciesOf(group).Select(policy => policy.Name)) }
                    ),
            ]
        );
        return Task.FromResult(0);
    }

    private static async Task<int> RunAsync(ParseResult parsed, string operation, string? user, string done, CancellationToken cancel)
    {
        await IamCommand.RunAsync(parsed, operation, cancel, ("GroupName", parsed.GetValue(Group)), ("UserName", user));
        Screen.Done($"{user} {done} {parsed.GetValue(Group)}".TrimStart());
        return 0;
    }
}
