using System.Text.Json;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Users;

/// <summary>
/// The commands for the users of a cluster. Passwords are typed, or read from files or a pipe. In a pipe, one line for each <c>--as</c> comes first,
/// and then the new password.
/// </summary>
internal static class UserCommands
{
    private static readonly Option<string> Name = new Option<string>("--name")
    {
        Description = "the user",
        HelpName = "USER",
        Required = true,
    }.WithOtherNames();
    private static readonly Option<string> UserRole = MakeRole("--role", "the user's role", "crypto-user");
    private static readonly Option<string> AsRole = MakeRole("--as-role", "the role of the acting user", "admin");
    private static readonly Option<string?> NewOwner = new("--new-owner")
    {
        Description = "crypto-user who gets the deleted user's keys and other objects",
        HelpName = "USER",
    };
    private static readonly Option<string?> PasswordFile = new("--password-file")
    {
        Description = "file whose first line is the user's new password",
        HelpName = "FILE",
    };

    public static Command Create()
    {
        var command = new Command("user", "Manage the crypto users, auditors and admins of a cluster. For the users of AWS's APIs, see `strongroom iam`.");
        foreach (var one in Subcommands())
        {
            command.Add(one);
        }

        return ExampleHelp.Add(command, "strongroom user list");
    }

    private static IEnumerable<Command> Subcommands()
    {
        Option[] actor = [.. CommandApprovals.LoginOptions, AsRole];
        yield return CommandLineOptions.Command(
            "create",
            "Create a user. Needs an admin.",
            "strongroom user create --name app --role crypto-user",
            CreateAsync,
            [.. actor, Name, UserRole, PasswordFile]
        );
        yield return CommandLineOptions.Command(
            "list",
            "List the users. Needs no login.",
            "strongroom user list --json",
            ListAsync,
            CommandLineOptions.Directory,
            ClusterCommand.Cluster,
            CommandLineOptions.Json
        );
        yield return CommandLineOptions.Command(
            "delete",
            "Delete a user. A user who owns keys needs --new-owner. Needs an admin.",
            "strongroom user delete --name app --role crypto-user",
            DeleteAsync,
            [.. actor, Name, UserRole, NewOwner]
        );
        yield return CommandLineOptions.Command(
            "change-password",
            "Set a user's password, which ends the user's logins. Needs an admin, or the same user (--as).",
            "strongroom user change-password --name app --role crypto-user",
            ChangePasswordAsync,
            [.. actor, Name, UserRole, PasswordFile]
        );
    }

    private static async Task<int> CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        await using var users = await LoginAsync(parsed, approvals, cancel);
        var name = parsed.GetValue(Name)!;
        var role = parsed.GetValue(UserRole)!;
        var password = SecretInput.Read(parsed.GetValue(PasswordFile), $"New password of {name}", confirm: true);
        await approvals.RunInLoginAsync(
            users.Approvals,
            new ApprovedChange(ApprovedOperation.CreateUser, name, RoleName.Parse(role)),
            () => users.CreateAsync(name, RoleName.Parse(role), password, cancel),
            cancel
        );
        Screen.Done($"created the {role} {name}");
        return 0;
    }

    private static async Task<int> DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        await using var users = await LoginAsync(parsed, approvals, cancel);
        var name = parsed.GetValue(Name)!;
        var role = parsed.GetValue(UserRole)!;
        if (parsed.GetValue(NewOwner) is not { } newOwner)
        {
            await approvals.RunInLoginAsync(
                users.Approvals,
                new ApprovedChange(ApprovedOperation.DeleteUser, name, RoleName.Parse(role)),
                () => users.DeleteAsync(name, RoleName.Parse(role), cancel),
                cancel
            );
            Screen.Done($"deleted the {role} {name}");
            await NameOtherCredentialsAsync(parsed, "delete", cancel);
            return 0;
        }

        if (RoleName.Parse(role) != Role.CryptoUser)
        {
            throw new RefusalException("--new-owner is for crypto-users: admins own no keys.");
        }

        string? shown = null;
        await WarnOfConflictAsync();
        var given = 0L;
        await approvals.RunInLoginAsync(
            users.Approvals,
            new ApprovedChange(ApprovedOperation.DeleteKeyOwner, $"{name} {newOwner}", Role.CryptoUser),
            async () =>
            {
                await WarnOfConflictAsync();
                given = await users.DeleteAsync(name, newOwner, cancel);
            },
            cancel
        );
        Screen.Done($"deleted the {role} {name}; {newOwner} has got {given} {(given == 1 ? "key or other object" : "keys and other objects")}");
        await NameOtherCredentialsAsync(parsed, "delete", cancel);
        return 0;

        // Both users can create keys while the command waits for admins.
        async Task WarnOfConflictAsync()
        {
            if (await users.FindConflictAsync(name, newOwner, cancel) is { } conflict && conflict != shown)
            {
                Screen.Warning(conflict);
                shown = conflict;
            }
        }
    }

    private static async Task<int> ChangePasswordAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        await using var users = await LoginAsync(parsed, approvals, cancel);
        var name = parsed.GetValue(Name)!;
        var role = parsed.GetValue(UserRole)!;
        var password = SecretInput.Read(parsed.GetValue(PasswordFile), $"New password of {name}", confirm: true);
        await approvals.RunInLoginAsync(
            users.Approvals,
            new ApprovedChange(ApprovedOperation.ChangePassword, name, RoleName.Parse(role)),
            () => users.ChangePasswordAsync(name, RoleName.Parse(role), password, cancel),
            cancel
        );
        Screen.Done($"changed the password of the {role} {name}; its logins have ended");
        await NameOtherCredentialsAsync(parsed, "revoke", cancel);
        return 0;
    }

    private static async Task NameOtherCredentialsAsync(ParseResult parsed, string verb, CancellationToken cancel)
    {
        if (RoleName.Parse(parsed.GetValue(UserRole)!) != Role.CryptoUser)
        {
            return;
        }

        var layout = parsed.Layout();
        var name = parsed.GetValue(Name)!;
        var list = new ApplicationList(layout, Apps.AppOptions.ClusterOf(parsed));
        if (await new AppDescription(layout).NameOthersAsync(list, name, cancel) is { } others)
        {
            Screen.Warning($"The application {name} has other credentials, which still work: {others}. To end them, run:");
            Screen.Note($"  $ {OwnCommand.In(layout, $"app {verb}", name)}");
        }
    }

    private static async Task<int> ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var clusters = new ClusterControl(parsed.Layout());
        await using var users = await ClusterUsers.AnonymousAsync(clusters, clusters.Find(parsed.GetValue(ClusterCommand.Cluster)), cancel);
        var list = await users.ListAsync(cancel);
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(list, PrintedJson.Default.UserDescriptionArray));
        }
        else
        {
            Screen.Table(
                ["user", "role", "locked"],
                [.. list.Select(user => new Cell[] { user.Name, user.Role, new(user.Locked ? "yes" : "no", user.Locked ? Tone.Bad : Tone.Neutral) })]
            );
        }

        return 0;
    }

    private static async Task<ClusterUsers> LoginAsync(ParseResult parsed, CommandApprovals approvals, CancellationToken cancel) =>
        new(await approvals.LoginAsync(RoleName.Parse(parsed.GetValue(AsRole)!), cancel));

    private static Option<string> MakeRole(string name, string description, string usual) =>
        new Option<string>(name)
        {
            Description = description,
            HelpName = "ROLE",
            DefaultValueFactory = _ => usual,
        }.AcceptOnlyFromAmong(RoleName.All);
}
