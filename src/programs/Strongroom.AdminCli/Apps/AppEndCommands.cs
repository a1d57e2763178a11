using Strongroom.AdminCli.Approvals;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Kms.Maintenance;

namespace Strongroom.AdminCli.Apps;

/// <summary><c>strongroom app revoke</c> and <c>app delete</c>.</summary>
internal static class AppEndCommands
{
    private static readonly Option<string?> NewOwner = new("--new-owner")
    {
        Description = "crypto-user who gets the application's keys and other objects in the HSMs",
        HelpName = "USER",
    };
    private static readonly Option<bool> Yes = new("--yes") { Description = "don't ask if KMS keys, KMIP scopes or roles lose their only user" };

    public static Command CreateRevoke() =>
        CommandLineOptions.Command(
            "revoke",
            "End all credentials and logins of an application, on all machines. Its keys and permissions stay. A crypto-user needs an admin.",
            "strongroom app revoke web --as alice",
            RevokeAsync,
            [.. CommandApprovals.LoginOptions, AppOptions.Name]
        );

    public static Command CreateDelete() =>
        CommandLineOptions.Command(
            "delete",
            "Delete an application with all its credentials. No key is deleted. A crypto-user needs an admin.",
            "strongroom app delete web --new-owner archive --as alice",
            DeleteAsync,
            [.. CommandApprovals.LoginOptions, NewOwner, Yes, AppOptions.Name]
        );

    private static async Task RevokeAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var name = parsed.GetValue(AppOptions.Name)!;
        using var approvals = new CommandApprovals(parsed) { WaitsOnTerminal = true };
        var revocation = new AppRevocation(layout, parsed.FindCluster(), Screen.Progress, TimeProvider.System)
        {
            OnFound = application => Trail.CommandLog.Current?.RecordAffectedUser(application),
        };
        await revocation.RunAsync(name, () => AppOptions.LoginAsync(approvals, cancel), cancel);
        Screen.Done($"no credential of {name} works any more");
        Screen.Line("To give it new credentials, run:");
        Screen.Command(
            OwnCommand.In(layout, "app rotate", [name, "--overlap", "1s", "--out", $"{name}-new.bundle", .. CommandApprovals.OptionsToRepeat(parsed)])
        );
    }

    private static async Task DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var cluster = parsed.FindCluster();
        var application = await new ApplicationList(layout, cluster).RequireAsync(parsed.GetValue(AppOptions.Name)!, cancel);
        Trail.CommandLog.Current?.RecordAffectedUser(application.Name);
        if (application.CryptoUser is null && parsed.GetValue(NewOwner) is not null)
        {
            Screen.Note($"{application.Name} has no crypto-user, so --new-owner gets nothing. KMS keys have no owner.");
        }

        using var approvals = new CommandApprovals(parsed) { WaitsOnTerminal = true };
        await using var admin = await AppOptions.LoginIfNeededAsync(application.CryptoUser is not null, approvals, cancel);
        var deletion = new AppDeletion(layout, cluster, Screen.Progress, TimeProvider.System)
        {
            NewOwner = parsed.GetValue(NewOwner),
            Confirm = (keys, others) => Confirm(application.Name, keys, others, parsed.GetValue(Yes)),
        };
        await deletion.RunAsync(application, admin, cancel);
    }

    /// <summary>Lists the keys that only this application may use, and asks whether to delete it.</summary>
    /// <param name="others">The KMIP scopes and roles that may have no other user.</param>
    internal static void Confirm(string name, UsableKey[] keys, string[] others, bool isConfirmed)
    {
        if (keys is not [])
        {
            Screen.Line($"These KMS keys stay, but without {name} only their administrators can use them:");
            Screen.Table(
                ["KMS key", "aliases", "other users"],
                [.. keys.Select(key => new Cell[] { key.Arn, Cell.List(key.Aliases), key.HasOtherUsers is null ? "not checked" : "none" })]
            );
        }

        if (others is not [])
        {
            Screen.Line($"These stay with their keys, but {name} may be their only user: {string.Join(", ", others)}.");
        }

        if (!isConfirmed && !Question.Confirm($"Delete {name}?", "Nothing was deleted: there is no terminal to confirm it on. Add --yes."))
        {
            throw new RefusalException("Nothing was deleted.");
        }
    }
}
