using System.Globalization;
using System.Text.Json;
using Strongroom.Aws.Identities;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam user</c> manages the users who may call the deployment's AWS APIs.</summary>
internal static class IamUserCommands
{
    /// <summary>One user, as <c>--json</c> prints it.</summary>
    public sealed record PrintedUser(string Account, string User, string Arn, string UserId, DateTimeOffset Created, string[] AccessKeys, string[] Policies);

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("user", "Manage users: the programs and people that call the APIs.")
            {
                CommandLineOptions.Command(
                    "create",
                    "Create a user. It has no permissions until it has a policy.",
                    "strongroom iam user create --user app",
                    CreateAsync,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    IamCommand.User,
                    IamCommand.Path
                ),
                CommandLineOptions.Command(
                    "list",
                    "List the users of all accounts.",
                    "strongroom iam user list --json",
                    ListAsync,
                    CommandLineOptions.Directory,
                    CommandLineOptions.Json
                ),
                CommandLineOptions.Command(
                    "delete",
                    "Delete a user with its access keys and policies.",
                    "strongroom iam user delete --user app",
                    DeleteAsync,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    IamCommand.User
                ),
            },
            "strongroom iam user list"
        );

    private static async Task<int> CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        await IamCommand.RunAsync(parsed, "CreateUser", cancel, IamCommand.UserName(parsed), ("Path", parsed.GetValue(IamCommand.Path)));
        Screen.Done($"created the user {parsed.GetValue(IamCommand.User)}");
        return 0;
    }

    private static async Task<int> DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        await IamCommand.RunAsync(parsed, "DeleteUser", cancel, IamCommand.UserName(parsed));
        Screen.Done($"deleted the user {parsed.GetValue(IamCommand.User)}; its access keys are refused");
        return 0;
    }

    private static Task<int> ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var record = IamCommand.Open(parsed).Read().Record;
        var users = record.Users;
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            PrintedUser[] printed =
            [
                .. users.Select(user => new PrintedUser(
                    user.Account,
                    user.Name,
                    user.Arn,
                    user.Id,
                    user.Created,
                    [.. user.Keys.Select(key => key.Id)],
                    [.. record.PoliciesOf(user).Select(policy => policy.Name)]
                )),
            ];
            Screen.Line(JsonSerializer.Serialize(printed, PrintedJson.Default.PrintedUserArray));
        }
        else
        {
            Screen.Table(
                ["user", "account", "keys", "policies"],
                [
                    .. users.Select(user =>
                        new Cell[]
                        {
                            user.Name,
                            user.Account,
                            user.Keys.Length.ToString(CultureInfo.InvariantCulture),
                            string.Join(", ", record.PoliciesOf(user).Select(policy => policy.Name)),
                        }
                    ),
                ]
            );
        }

        return Task.FromResult(0);
    }
}
