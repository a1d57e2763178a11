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
    private static readonly Argument<string> Name = new("NAME") { Description = "the user" };
    private static readonly Option<string> UserRole = CreateRoleOption("--role", "the user's role", "crypto-user");
    private static readonly Option<string> AsRole = CreateRoleOption("--as-role", "the role of the acting user", "admin");
    private static readonly Option<bool> Yes = new("--yes") { Description = "do not ask if the new owner has objects with the same labels or ids" };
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

    private static Option[] ActorOptions => [.. CommandApprovals.LoginOptions, AsRole];

    public static Command Create() =>
        ExampleHelp.Group(
            "user",
            "Manage the crypto users, auditors and admins of a cluster. For the users of AWS's APIs, see `strongroom iam`.",
            "strongroom user list",
            CommandLineOptions.Command(
                "create",
                "Create a user. Needs an admin.",
                "strongroom user create app --role crypto-user",
                CreateAsync,
                [.. ActorOptions, Name, UserRole, PasswordFile]
            ),
            DeploymentCommand.Create(
                "list",
                "List the users. Needs no login.",
                "strongroom user list --json",
                (parsed, cancel) => ListAsync(parsed, onlyRole: null, cancel),
                [ClusterCommand.Cluster, CommandLineOptions.Json]
            ),
            CommandLineOptions.Command(
                "delete",
                "Delete a user. A user who owns keys needs --new-owner. Needs an admin.",
                "strongroom user delete app --role crypto-user",
                DeleteAsync,
                [.. ActorOptions, Name, UserRole, NewOwner, Yes]
            ),
            CommandLineOptions.Command(
                "change-password",
                "Set a user's password, which ends the user's logins. Needs an admin, or the same user (--as).",
                "strongroom user change-password app --role crypto-user",
                ChangePasswordAsync,
                [.. ActorOptions, Name, UserRole, PasswordFile]
            )
        );

    private static async Task CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        await using var users = await LoginAsync(parsed, approvals, cancel);
        var name = parsed.GetValue(Name)!;
        var role = parsed.GetValue(UserRole)!;
        var password = SecretInput.Read(parsed.GetValue(PasswordFile), $"New password of {name}", confirm: true);
        var change = new ApprovedChange(ApprovedOperation.CreateUser, name, RoleName.Parse(role));
        Task CreateUserAsync() => users.CreateAsync(name, RoleName.Parse(role), password, cancel);
        await approvals.RunInLoginAsync(users.Approvals, change, CreateUserAsync, cancel);
        Screen.Done($"created the {role} {name}");
    }

    private static async Task DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        await using var users = await LoginAsync(parsed, approvals, cancel);
        var name = parsed.GetValue(Name)!;
        var role = parsed.GetValue(UserRole)!;
        if (parsed.GetValue(NewOwner) is not { } newOwner)
        {
            var change = new ApprovedChange(ApprovedOperation.DeleteUser, name, RoleName.Parse(role));
            Task DeleteUserAsync() => users.DeleteAsync(name, RoleName.Parse(role), cancel);
            await approvals.RunInLoginAsync(users.Approvals, change, DeleteUserAsync, cancel);
            Screen.Done($"deleted the {role} {name}");
            await WarnOfOtherCredentialsAsync(parsed, "delete", cancel);
            return;
        }

        if (RoleName.Parse(role) != Role.CryptoUser)
        {
            throw new RefusalException("--new-owner is for crypto-users: admins own no keys.");
        }

        string? shownConflict = null;
        await WarnOfConflictAsync();
        var movedObjectCount = 0L;
        var handOver = new ApprovedChange(ApprovedOperation.DeleteKeyOwner, $"{name} {newOwner}", Role.CryptoUser);
        await approvals.RunInLoginAsync(users.Approvals, handOver, HandOverAsync, cancel);
        var objects = movedObjectCount == 1 ? "key or other object" : "keys and other objects";
        Screen.Done($"deleted the {role} {name}; {newOwner} has got {movedObjectCount} {objects}");
        await WarnOfOtherCredentialsAsync(parsed, "delete", cancel);

        async Task HandOverAsync()
        {
            await WarnOfConflictAsync();
            movedObjectCount = await users.DeleteAsync(name, newOwner, cancel);
        }

        // Runs before and after the wait for admins, because both users can create keys meanwhile.
        async Task WarnOfConflictAsync()
        {
            if (await users.FindConflictAsync(name, newOwner, cancel) is { } conflict && conflict != shownConflict)
            {
                Screen.Warning(conflict);
                const string NoTerminal = "Nothing was deleted: there is no terminal to confirm it on. Choose another new owner, or add --yes.";
                if (!parsed.GetValue(Yes) && !Question.Confirm($"Give them to {newOwner} anyway?", NoTerminal))
                {
                    throw new RefusalException("Nothing was deleted.");
                }

                shownConflict = conflict;
            }
        }
    }

    private static async Task ChangePasswordAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        await using var users = await LoginAsync(parsed, approvals, cancel);
        var name = parsed.GetValue(Name)!;
        var role = parsed.GetValue(UserRole)!;
        var password = SecretInput.Read(parsed.GetValue(PasswordFile), $"New password of {name}", confirm: true);
        var change = new ApprovedChange(ApprovedOperation.ChangePassword, name, RoleName.Parse(role));
        Task SetPasswordAsync() => users.ChangePasswordAsync(name, RoleName.Parse(role), password, cancel);
        await approvals.RunInLoginAsync(users.Approvals, change, SetPasswordAsync, cancel);
        Screen.Done($"changed the password of the {role} {name}; its logins have ended");
        await WarnOfOtherCredentialsAsync(parsed, "revoke", cancel);
    }

    private static async Task WarnOfOtherCredentialsAsync(ParseResult parsed, string verb, CancellationToken cancel)
    {
        if (RoleName.Parse(parsed.GetValue(UserRole)!) != Role.CryptoUser)
        {
            return;
        }

        var layout = parsed.Layout();
        var name = parsed.GetValue(Name)!;
        var applications = new ApplicationList(layout, parsed.FindCluster());
        if (await new AppDescription(layout).NameIamCredentialsAsync(applications, name, cancel) is { } otherCredentials)
        {
            Screen.Warning($"The application {name} has other credentials, which still work: {otherCredentials}. To end them, run:");
            Screen.Note($"  $ {OwnCommand.In(layout, $"app {verb}", name)}");
        }
    }

    public static async Task ListAsync(ParseResult parsed, Role? onlyRole, CancellationToken cancel)
    {
        var clusters = new ClusterControl(parsed.Layout());
        await clusters.RequireStoreAsync(parsed.FindCluster(), cancel);
        await using var users = await ClusterUsers.ConnectAnonymouslyAsync(clusters, parsed.FindCluster(), cancel);
        var all = await users.ListAsync(cancel);
        var list = onlyRole is { } role ? Array.FindAll(all, user => user.Role == RoleName.Of(role)) : all;
        Results.Print(parsed, list, PrintedJson.Default.UserDescriptionArray, ["user", "role", "locked"], user =>
            [user.Name, user.Role, user.Locked ? new Cell("yes", Tone.Bad) : new Cell("no")]
        );
    }

    private static async Task<ClusterUsers> LoginAsync(ParseResult parsed, CommandApprovals approvals, CancellationToken cancel) =>
        new(await approvals.LoginAsync(RoleName.Parse(parsed.GetValue(AsRole)!), cancel));

    private static Option<string> CreateRoleOption(string name, string description, string defaultRole) =>
        NewOption.WithDefault(name, description, "ROLE", defaultRole).AcceptOnlyFromAmong(RoleName.All);
}
