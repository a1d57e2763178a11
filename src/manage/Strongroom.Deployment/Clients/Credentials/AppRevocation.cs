using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using Role = Strongroom.Wire.Role;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>
/// Ends all credentials and logins of an application. Its users stay, because keys, policies and grants belong to them. The parts that need no admin
/// come first, and a part that fails does not stop the others.
/// </summary>
public sealed class AppRevocation(Layout layout, DeployedCluster cluster, IProgress<ProgressReport> progress, TimeProvider time)
{
    private const string NeededApproverRisk =
        "Its approval key still works, because a key's quorum needs this approver. Share such keys with another user first.";

    private readonly ApplicationList _list = new(layout, cluster);
    private readonly AppDescription _description = new(layout);
    private readonly EndpointFiles _endpoint = new(layout);
    private readonly List<string> _remainingRisks = [];

    /// <summary>Gets the application's name before anything is changed.</summary>
    public Action<string>? OnFound { get; init; }

    /// <summary>Deletes an IAM user's access keys and Vault tokens. The sessions that began with an access key end with it.</summary>
    internal static RecordSet WithoutCredentials(RecordSet all, string userId)
    {
        var identities = all.Identities()!;
        var keys = Array.Find(identities.Users, user => user.Id == userId)?.Keys ?? [];
        var withoutKeys = keys.Aggregate(identities, (record, key) => record.WithoutKey(key.Id));
        return all.WithIdentities(withoutKeys).Without(VaultToken.Kind, token => token.UserId == userId);
    }

    /// <param name="login">Is called only if the application has a crypto-user.</param>
    /// <exception cref="RefusalException">A credential may still work.</exception>
    public async Task RunAsync(string name, Func<Task<AppAdmin>> login, CancellationToken cancel)
    {
        // A failed step only adds to _remainingRisks, so that as much as possible is revoked.
        IReadOnlyList<WireUser> users = [];
        RecordSet? records = null;
        await RunOrNoteRiskAsync("Its password", async () => users = await _list.ListUsersAsync(cancel));
        await RunOrNoteRiskAsync("Its access keys, Vault tokens and KMIP clients", () => Task.FromResult(records = _list.ReadRecords()));
        var application = ApplicationList.Find(ApplicationList.FromUsers(users, records), name);
        if (application is null && _remainingRisks is [])
        {
            throw _list.NotFoundError(name);
        }

        if (application is not null)
        {
            OnFound?.Invoke(application.Name);
            if (records is not null)
            {
                await RunOrNoteRiskAsync("Credentials in unfinished bundles", () => MarkAsync(name, RevocationMark.Begun, cancel));
            }
        }

        await EndIamCredentialsAsync(application?.IamUser, reportsNone: true, cancel);
        if (application?.CryptoUser is { } cryptoUser)
        {
            await EndPasswordAsync(cryptoUser, login, cancel);

            // While the password change waited for approval, the application may have got new IAM credentials.
            if (_remainingRisks is [])
            {
                await RunOrNoteRiskAsync("Its newest credentials", () => EndIamCredentialsAsync(_list.FindIamUser(name), reportsNone: false, cancel));
            }
        }

        if (_remainingRisks is [])
        {
            await RunOrNoteRiskAsync("Credentials in unfinished bundles", () => MarkAsync(name, RevocationMark.Finished, cancel));
        }

        await RevocationDelay.WaitAsync(time, cancel);
        if (_remainingRisks is not [])
        {
            throw new RefusalException($"{name} is not fully revoked. {string.Join(' ', _remainingRisks)}", "Remove the cause, and repeat this command.");
        }
    }

    private async Task RunOrNoteRiskAsync(string credentials, Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (Exception failed) when (failed is RefusalException or IdentityException or HsmUnreachableException or HsmRefusedException or IOException)
        {
            _remainingRisks.Add($"{credentials} may still work: {failed.Message.TrimEnd('.')}.");
        }
    }

    private Task MarkAsync(string name, string stage, CancellationToken cancel) =>
        Task.Run(() => _list.ChangeRecords(all => RevocationMark.Write(all, name, time.GetUtcNow(), stage)), cancel);

    private async Task EndIamCredentialsAsync(User? user, bool reportsNone, CancellationToken cancel)
    {
        if (user is not null)
        {
            await RunOrNoteRiskAsync("Its access keys and Vault tokens", () => Task.Run(() => DeleteKeysAndTokens(user, reportsNone), cancel));
            await RunOrNoteRiskAsync("Its KMIP clients", () => RevokeKmipClientsAsync(user, cancel));
        }
    }

    private void DeleteKeysAndTokens(User user, bool reportsNone)
    {
        Credential[] ended = [];
        _endpoint.Records.Change(all =>
        {
            var current = Array.Find(all.Identities()!.Users, other => other.Id == user.Id);
            ended = current is null ? [] : _description.ListIamCredentials(current, all);
            return current is null ? all : ConsoleAccess.Revoke(WithoutCredentials(all, user.Id), user.Id, time.GetUtcNow());
        });
        if (ended is not [])
        {
            progress.Done($"deleted {Credential.Describe(ended)}; their sessions have ended");
        }
        else if (reportsNone)
        {
            progress.Done($"{user.Name} has no access key or Vault token");
        }
    }

    private async Task RevokeKmipClientsAsync(User user, CancellationToken cancel)
    {
        foreach (var client in (await _description.AskKmsAsync(new(user.Id) { RevokesClients = true }, cancel)).Clients)
        {
            progress.Done($"revoked the KMIP client {client.Name}; its objects are kept");
        }
    }

    private async Task EndPasswordAsync(WireUser user, Func<Task<AppAdmin>> login, CancellationToken cancel)
    {
        var isEnded = false;
        try
        {
            await using var admin = await login();
            await EndPasswordAndKeysAsync(admin, user, cancel);
            isEnded = true;
            progress.Done($"ended the password and the logins of the crypto-user {user.Name}");

            // Until the password ended, a thief could register a second factor or an approval key. So look again.
            var users = await admin.Client.ListUsersAsync(cancel);
            var current = users.FirstOrDefault(other => other.Name == user.Name && other.Role == user.Role);
            var hasNewApprovalKey = current.Approves && !_remainingRisks.Contains(NeededApproverRisk);
            if (current.MultiFactor || hasNewApprovalKey)
            {
                progress.Warning($"Somebody has registered a key for {user.Name} meanwhile. It works until this command has removed it.");
                await EndPasswordAndKeysAsync(admin, current, cancel);
            }

            await RunOrNoteRiskAsync("Its password", () => RevocationDelay.RequireAllHsmsAsync(admin.Client, cancel));
        }
        finally
        {
            if (!isEnded)
            {
                _remainingRisks.ForEach(progress.Warning);
                progress.Warning($"The password of {user.Name} and its logins may still work.");
            }
        }
    }

    private async Task EndPasswordAndKeysAsync(AppAdmin admin, WireUser user, CancellationToken cancel)
    {
        try
        {
            await ChangePasswordAsync(admin, user, cancel);
        }
        catch (HsmRefusedException refused) when (user.Approves && refused.Rv == Ckr.ActionProhibited)
        {
            // A key's quorum needs this approver. So try again, and leave the approval key in place.
            await ChangePasswordAsync(admin, user with { Approves = false }, cancel);
            _remainingRisks.Add(NeededApproverRisk);
        }
    }

    // Sets a random password that nobody learns. It also removes the approval key and second factor if `user` shows
    // them, because a thief may have registered them.
    private static Task ChangePasswordAsync(AppAdmin admin, WireUser user, CancellationToken cancel)
    {
        var target = OperationTexts.PasswordTarget(user.Name, user.Approves, user.MultiFactor);
        var password = Encoding.UTF8.GetBytes(RandomPassword.Generate());
        return admin.Approve(new ApprovedChange(ApprovedOperation.ChangePassword, target, Role.CryptoUser), () =>
            admin.Client.ChangePasswordAsync(user.Name, Role.CryptoUser, password, user.Approves, user.MultiFactor, cancel)
        );
    }
}
