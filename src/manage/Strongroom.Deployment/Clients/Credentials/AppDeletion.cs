using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Kms.Maintenance;
using Strongroom.Wire;
using Role = Strongroom.Wire.Role;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>Deletes an application's users and credentials, but never a key. The crypto-user is first, so nothing is deleted while approvals are missing.</summary>
public sealed class AppDeletion(Layout layout, DeployedCluster cluster, IProgress<ProgressReport> progress, TimeProvider time)
{
    private readonly AppDescription _description = new(layout);
    private readonly ApplicationList _list = new(layout, cluster);
    private readonly HashSet<string> _confirmed = [];

    /// <summary>The crypto-user who gets the application's keys and other objects in the HSMs. Null if the application must have none.</summary>
    public string? NewOwner { get; init; }

    /// <summary>Receives the KMS keys that would lose their only user, and KMIP scopes and roles that may.</summary>
    /// <remarks>It is called before anything is deleted, and throws to stop the deletion.</remarks>
    public required Action<UsableKey[], string[]> Confirm { get; init; }

    /// <param name="admin">Null if the application has no crypto-user.</param>
    public async Task RunAsync(Application application, AppAdmin? admin, CancellationToken cancel)
    {
        await CheckAsync(application, admin, cancel);
        if (application.CryptoUser is not null)
        {
            await DeleteCryptoUserAsync(application, admin!, cancel);
        }

        new Applications(layout).DeleteFiles(application.Name);
        if (application.IamUser is not null)
        {
            await DeleteIamUserAsync(application.IamUser, cancel);
        }

        await RevocationDelay.WaitAsync(time, cancel);
    }

    private static void RequireNoObjects(string name, DescribeUserReply details)
    {
        if (details.Owned == 0)
        {
            return;
        }

        var unshared = Array.FindAll(details.Keys, key => key.Owner == name && key.OtherUsers == 0);
        var lossNote = unshared is [] ? "" : $" These keys would lose their only user: {KeyInheritance.DescribeObjects(unshared)}.";
        throw new RefusalException(
            $"Nothing was deleted: {name} owns {details.Owned} of the cluster's keys and other objects.{lossNote}",
            $"Add --new-owner USER to give them to another crypto-user. Or first delete them as {name}."
        );
    }

    private async Task CheckAsync(Application application, AppAdmin? admin, CancellationToken cancel)
    {
        var current = await _list.RequireAsync(application.Name, cancel);
        if (current.IamUser?.Id != application.IamUser?.Id)
        {
            throw new RefusalException(
                $"Nothing was deleted, because the IAM user of {application.Name} was created or deleted meanwhile.",
                "If you still want to delete the application, repeat the command."
            );
        }

        if (application.CryptoUser is not null)
        {
            await CheckObjectsAsync(application.Name, admin!, cancel);
        }

        if (application.IamUser is { } iamUser)
        {
            await ConfirmOrphansAsync(iamUser, cancel);
        }
    }

    private async Task CheckObjectsAsync(string name, AppAdmin admin, CancellationToken cancel)
    {
        if (NewOwner is null)
        {
            RequireNoObjects(name, await AppDescription.AskHsmAsync(admin.Client, name, cancel));
        }
        else if (NewOwner.Equals(name, StringComparison.OrdinalIgnoreCase))
        {
            throw new RefusalException($"Nothing was deleted: {name} can't be its own new owner.", "Name another crypto-user with --new-owner.");
        }
        else if (!(await admin.Client.ListUsersAsync(cancel)).Any(IsNewOwner))
        {
            throw new RefusalException(
                $"Nothing was deleted: there is no crypto-user {Printable.Text(NewOwner)}. Only a crypto-user can own keys. To list the users, run:",
                OwnCommand.In(layout, "user list")
            );
        }
        else if (await KeyInheritance.FindConflictAsync(admin.Client, name, NewOwner, cancel) is { } conflict)
        {
            throw new RefusalException($"Nothing was deleted: {conflict}", "Choose another new owner, such as a new crypto-user. Or first rename the objects.");
        }
    }

    private bool IsNewOwner(WireUser user) => user.Role == (ulong)Role.CryptoUser && user.Name.Equals(NewOwner, StringComparison.OrdinalIgnoreCase);

    // Asks for a confirmation of the KMS keys, KMIP scopes and roles that may lose their only user.
    private async Task ConfirmOrphansAsync(User user, CancellationToken cancel)
    {
        var report = await _description.AskKmsAsync(new(user.Id) { ListsKeys = true, FindsOtherUsers = true }, cancel);
        var keys = Array.FindAll(report.Keys, key => key.HasOtherUsers != true);
        var allRoles = new EndpointFiles(layout).Identities.Read().Record.AllRoles();
        var roles = allRoles.Where(role => role.TrustedIds?.ContainsValue(user.Id) == true);
        var scopes = report.Clients.Select(client => $"the KMIP scope {client.Scope}").Distinct();
        string[] scopesAndRoles = [.. scopes, .. roles.Select(role => $"the role {role.Name}")];
        string[] names = [.. keys.Select(key => key.Arn), .. scopesAndRoles];

        // A repeated check asks only if something new would be orphaned.
        if (!_confirmed.IsSupersetOf(names))
        {
            Confirm(keys, scopesAndRoles);
            _confirmed.UnionWith(names);
        }
    }

    // The admins may approve hours later, so each attempt repeats the checks.
    private async Task DeleteCryptoUserAsync(Application application, AppAdmin admin, CancellationToken cancel)
    {
        var name = application.Name;
        if (NewOwner is null)
        {
            await admin.Approve(new ApprovedChange(ApprovedOperation.DeleteUser, name, Role.CryptoUser), async () =>
            {
                await CheckAsync(application, admin, cancel);
                await admin.Client.DeleteUserAsync(name, Role.CryptoUser, cancel);
            });
            progress.Done($"deleted the crypto-user {name}");
            return;
        }

        var transferred = 0L;
        await admin.Approve(new ApprovedChange(ApprovedOperation.DeleteKeyOwner, $"{name} {NewOwner}", Role.CryptoUser), async () =>
        {
            await CheckAsync(application, admin, cancel);
            transferred = await admin.Client.DeleteUserAsync(name, NewOwner, cancel);
        });
        progress.Done($"deleted the crypto-user {name}; {NewOwner} has got {transferred} of the cluster's keys and other objects");
    }

    private async Task DeleteIamUserAsync(User user, CancellationToken cancel)
    {
        await _description.AskKmsAsync(new(user.Id) { RevokesClients = true }, cancel);
        new EndpointFiles(layout).Records.Change(all =>
        {
            var remaining = ConsoleAccess.WithoutUser(AppRevocation.WithoutCredentials(all, user.Id), user.Id);
            remaining = RevocationMark.Write(remaining, user.Name, time.GetUtcNow(), RevocationMark.Renewed);
            var identities = remaining.Identities()!;
            var current = Array.Find(identities.Users, other => other.Id == user.Id);
            return current is null ? remaining : remaining.WithIdentities(identities.WithoutUser(current));
        });
        progress.Done($"deleted the IAM user {user.Name} with its access keys, Vault tokens and KMIP clients; no KMS key was deleted");
    }
}
