using Strongroom.Aws.Identities;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam user</c> manages the users who may call the deployment's AWS APIs.</summary>
internal static class IamUserCommands
{
    private static readonly Argument<string> Name = new("NAME") { Description = "the user's name" };

    /// <summary>One user, as <c>--json</c> prints it.</summary>
    public sealed record PrintedUser(string Account, string User, string Arn, string UserId, DateTimeOffset Created, string[] AccessKeys, string[] Policies);

    public static Command Create() =>
        ExampleHelp.Group(
            "user",
            "Manage users: the programs and people that call the APIs.",
            "strongroom iam user list",
            DeploymentCommand.Create(
                "create",
                "Create a user. It has no permissions until it has a policy.",
                "strongroom iam user create app",
                CreateAsync,
                IamCommand.Account,
                Name,
                IamCommand.Path
            ),
            DeploymentCommand.Create("list", "List the users of all accounts.", "strongroom iam user list --json", List, CommandLineOptions.Json),
            DeploymentCommand.Create(
                "delete",
                "Delete a user with its access keys and policies.",
                "strongroom iam user delete app",
                DeleteAsync,
                IamCommand.Account,
                Name
            )
        );

    private static async Task CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        await IamCommand.RunOperationAsync(parsed, "CreateUser", cancel, ("UserName", parsed.GetValue(Name)), ("Path", parsed.GetValue(IamCommand.Path)));
        Screen.Done($"created the user {parsed.GetValue(Name)}");
    }

    private static async Task DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        await IamCommand.RunOperationAsync(parsed, "DeleteUser", cancel, ("UserName", parsed.GetValue(Name)));
        Screen.Done($"deleted the user {parsed.GetValue(Name)}; its access keys are refused");
    }

    private static void List(ParseResult parsed)
    {
        var record = IamCommand.ReadRecord(parsed);
        PrintedUser[] users = [.. record.Users.Select(Describe)];
        string[] headings = ["user", "account", "keys", "policies"];
        Results.Print(parsed, users, PrintedJson.Default.PrintedUserArray, headings, RowOf);

        PrintedUser Describe(User user)
        {
            string[] keys = [.. user.Keys.Select(key => key.Id)];
            string[] policies = [.. record.PoliciesOf(user).Select(policy => policy.Name)];
            return new(user.Account, user.Name, user.Arn, user.Id, user.Created, keys, policies);
        }
    }

    private static Cell[] RowOf(PrintedUser user) => [user.User, user.Account, $"{user.AccessKeys.Length}", string.Join(", ", user.Policies)];
}
