using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Kms.Maintenance;
using Strongroom.Wire;
using Role = Strongroom.Wire.Role;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>Deletes an application's users and credentials, but never a key. The crypto-user is first, so nothing is deleted while approvals are missing.</summary>
public sealed class AppDeletion(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    private const int MaxNamedKeys = 10;

    private readonly AppDescription _description = new(layout);

    /// <summary>The crypto-user who gets the application's keys and other objects in the HSMs. Null if the application must have none.</summary>
    public string? NewOwner { get; init; }

    /// <summary>Gets the KMS keys that would lose their only user, before anything is deleted. It throws an exception to stop the deletion.</summary>
    public required Action<UsableKey[]> Confirm { get; init; }

    /// <param name="admin">Null if the application has no crypto-user.</param>
    public async Task RunAsync(Application application, AppAdmin? admin, CancellationToken cancel)
    {
        if (application.CryptoUser is not null && NewOwner is null)
        {
            RequireNoObjects(application.Name, await AppDescription.AskHsmAsync(admin!.Client, application.Name, cancel));
        }

        if (application.IamUser is { } iamUser)
        {
            var report = await _description.AskKmsAsync(new(iamUser.Id) { ListsKeys = true, FindsOtherUsers = true }, cancel);
            if (Array.FindAll(report.Keys, key => key.HasOtherUsers != true) is [_, ..] orphans)
            {
                Confirm(orphans);
            }
        }

        if (application.CryptoUser is not null)
        {
            await DeleteCryptoUserAsync(application.Name, admin!, cancel);
        }

        // With these files, a repeated `init` would create the application again with its old password.
        new Applications(layout).DeleteFiles(application.Name);
        if (application.IamUser is not null)
        {
            await DeleteIamUserAsync(application.IamUser, cancel);
        }

        await Task.Delay(RevocationDelay.Default, time, cancel);
    }

    private static void RequireNoObjects(string name, DescribeUserReply details)
    {
        if (details.Owned == 0)
        {
            return;
        }

        var alone = Array.FindAll(details.Keys, key => key.Owner == name && key.OtherUsers == 0);
        var labels = string.Join(", ", alone.Take(MaxNamedKeys).Select(key => $"0x{key.Key:x16} '{Printable.Text(Encoding.UTF8.GetString(key.Label.Span))}'"));
        var more = alone.Length > MaxNamedKeys ? $" and {alone.Length - MaxNamedKeys} more" : "";
        var lost = alone is [] ? "" : $" These keys would lose their only user: {labels}{more}.";
        throw new RefusalException(
            $"Nothing was deleted: {name} owns {details.Owned} of the cluster's keys and other objects.{lost}",
            $"Add --new-owner USER to give them to another crypto-user. Or first delete them as {name}."
        );
    }

    private async Task DeleteCryptoUserAsync(string name, AppAdmin admin, CancellationToken cancel)
    {
        if (NewOwner is null)
        {
            await admin.Approve(new(ApprovedOperation.DeleteUser, name, Role.CryptoUser), () => admin.Client.DeleteUserAsync(name, Role.CryptoUser, cancel));
            progress.Done($"deleted the crypto-user {name}");
            return;
        }

        var given = 0L;
        await admin.Approve(new ApprovedChange(ApprovedOperation.DeleteKeyOwner, $"{name} {NewOwner}", Role.CryptoUser), async () =>
            given = await admin.Client.DeleteUserAsync(name, NewOwner, cancel)
        );
        progress.Done($"deleted the crypto-user {name}; {NewOwner} has got {given} of the cluster's keys and other objects");
    }

    private async Task DeleteIamUserAsync(User user, CancellationToken cancel)
    {
        await _description.AskKmsAsync(new(user.Id) { RevokesClients = true }, cancel);
        new EndpointFiles(layout).Records.Change(all =>
        {
            var rest = ConsoleAccess.Forget(AppRevocation.WithoutCredentials(all, user.Id), user.Id);
            var identities = rest.Identities()!;
            return Array.Find(identities.Users, other => other.Id == user.Id) is { } present ? rest.WithIdentities(identities.WithoutUser(present)) : rest;
        });
        progress.Done($"deleted the IAM user {user.Name} with its access keys, Vault tokens and KMIP clients; no KMS key was deleted");
    }
}
