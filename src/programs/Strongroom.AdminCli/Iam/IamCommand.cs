using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.AdminCli.Iam;

/// <summary>
/// <c>strongroom iam</c> manages who may call the deployment's AWS APIs, and what they may do. A change is effective when the command returns.
/// </summary>
internal static class IamCommand
{
    public static Option<string?> Account { get; } =
        new("--account") { Description = "the account's number, 12 digits. Default: the first account", HelpName = "ACCOUNT" };

    public static Option<string> User { get; } = NewOption.Required("--user", "the user's name", "USER");

    public static Option<string> Path { get; } = NewOption.WithDefault("--path", "the path in the ARN, such as /service-role/", "PATH", "/");

    public static Command Create() =>
        ExampleHelp.Group(
            "iam",
            "Manage who may call AWS's APIs here: accounts, users, access keys, roles, groups, policies.",
            "strongroom iam user list",
            [
                AccountCommands.Create(),
                IamUserCommands.Create(),
                KeyCommands.Create(),
                ExampleHelp.Group(
                    "session",
                    "Revoke temporary credentials.",
                    DeploymentCommand.Create(
                        "revoke",
                        "End all temporary credentials at all servers, and replace the key that protects them.",
                        "strongroom iam session revoke",
                        EndSessions
                    )
                ),
                RoleCommands.Create(),
                GroupCommands.Create(),
                PolicyCommands.Create(),
                ProviderCommands.Create(),
                .. ApiCommands.Create(),
            ]
        );

    /// <summary>Returns the deployment's accounts, users and roles, with the changes of all machines.</summary>
    public static IdentityStore OpenIdentities(ParseResult parsed)
    {
        var identities = RequireEndpoint(parsed.Layout()).Identities;
        identities.Records.ReadNewest(); // updates this machine's copy
        return identities;
    }

    public static IdentityRecord ReadRecord(ParseResult parsed) => OpenIdentities(parsed).Read().Record;

    /// <summary>Runs one of the <see cref="IdentityOperations"/> for --account, and returns its output.</summary>
    /// <param name="input">Members that are null are left out.</param>
    public static async Task<Dictionary<string, string>> RunOperationAsync(
        ParseResult parsed,
        string operation,
        CancellationToken cancel,
        params (string Name, string? Value)[] input
    )
    {
        var members = input.Where(member => member.Value is not null).ToDictionary(member => member.Name, member => member.Value!);
        var account = parsed.GetValue(Account);
        Trail.CommandLog.Current?.RecordIamInput(operation, account, members);
        var output = await new IdentityRequests(parsed.Layout(), TimeProvider.System).SendAsync(new(operation, account, members), cancel);
        Trail.CommandLog.Current?.RecordIamOutput(output);
        return output;
    }

    /// <summary>Returns the user with this name in the account that the options name.</summary>
    public static User FindUser(ParseResult parsed, string name)
    {
        var record = ReadRecord(parsed);
        return record.FindUser(record.ResolveAccount(parsed.GetValue(Account)), name);
    }

    public static EndpointFiles RequireEndpoint(Layout layout) =>
        new EndpointFiles(layout) is { Exist: true } files ? files : throw EndpointFiles.NoEndpointRefusal(layout);

    private static void EndSessions(ParseResult parsed)
    {
        var identities = OpenIdentities(parsed);
        identities.EndSessions();
        var isNotSharedYet = identities.Records.Local is { Home: RecordHome.SharedKms, Revision: 0 };
        if (isNotSharedYet)
        {
            Screen.Done("all sessions of this machine's endpoint have ended");
            Screen.Warning("Until all KMS servers are upgraded, each has its own sessions. Run the command on each machine.");
        }
        else
        {
            Screen.Done("all sessions have ended");
        }
    }
}
