using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Deployment.Clients.Approving;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;

namespace Strongroom.Deployment.Setup.Init;

/// <summary>
/// The admins of a cluster that is being set up, with their passwords, their keys and the changes that they approve
/// together. Each password is asked for only once.
/// </summary>
/// <param name="cluster">An initialised cluster.</param>
internal sealed class ClusterAdmins(
    ClusterControl clusters,
    DeployedCluster cluster,
    InitAnswers answers,
    SecretPrompt readSecret,
    IProgress<ProgressReport> progress
) : IDisposable
{
    // By the admin's name. Each array contains the forms in which the password may be stored.
    private readonly Dictionary<string, byte[][]> _passwords = [];
    private readonly Dictionary<string, ApprovalKey> _keys = [];

    public string KeyFileOf(string admin) => new AdminKeysFolder(answers.AdminKeys!).KeyFileOf(admin);

    /// <param name="isNew">Whether the admin does not exist in the cluster yet.</param>
    public byte[] GetPassword(string admin, bool isNew) => GetPasswordForms(admin, isNew)[0];

    public Task<HsmClient> LoginAsync(string admin, CancellationToken cancel) =>
        UserLogin.LoginAsync(
            clusters,
            cluster,
            Role.Admin,
            admin,
            GetPasswordForms(admin, isNew: false),
            challenge => Task.FromResult<ReadOnlyMemory<byte>>(GetOrOpenKey(admin).Sign(challenge.ToArray())),
            cancel
        );

    /// <summary>Returns the names and passwords of as many admins as must approve a new HSM.</summary>
    public async Task<WireAdminWord[]> GetCredentialsAsync(HsmClient client, CancellationToken cancel)
    {
        var needed = (int)Math.Max(1, (await client.GetQuorumSettingsAsync(cancel)).Cluster);
        return [.. answers.Admins!.Take(needed).Select(admin => new WireAdminWord(admin, GetPassword(admin, isNew: false), Signature: null))];
    }

    /// <summary>Runs an operation. If the HSM or the KMS demands approvals, the admins give them, and it runs again.</summary>
    public async Task ChangeAsync(HsmClient client, Func<Task> operation, CancellationToken cancel)
    {
        try
        {
            await operation();
        }
        catch (Exception refused) when (PendingRequests.FindAwaitedCode(refused) is { } code)
        {
            var openRequests = (await client.CallAsync<ListRequestsRequest, ListRequestsReply>(new(), cancel)).Requests;
            var request = openRequests.Single(candidate => OperationTexts.Code(candidate.Acts) == code);

            // Each approval returns the updated request, so the loop stops when no approval is missing.
            foreach (var admin in answers.Admins!.TakeWhile(_ => request.Missing > 0))
            {
                request = await RequestApproval.ApproveAsync(client, cluster.Cluster, request, admin, GetOrOpenKey(admin), answer: "", cancel);
            }

            await operation();
        }
    }

    /// <summary>Registers a key for each admin who has not registered one. Creates the key if its file does not exist.</summary>
    /// <param name="client">The client that has created the admins. Another one could reach an HSM that does not list them yet.</param>
    public async Task RegisterKeysAsync(HsmClient client, CancellationToken cancel)
    {
        foreach (var user in await client.ListUsersAsync(cancel))
        {
            if (user.Role != (ulong)Role.Admin || user.Approves || !answers.Admins!.Contains(user.Name))
            {
                continue;
            }

            if (!new AdminKeysFolder(answers.AdminKeys!).HasKey(user.Name))
            {
                ApprovalKeyFile.Create(KeyFileOf(user.Name), GetPassword(user.Name, isNew: false));
            }

            await using var admin = await LoginAsync(user.Name, cancel);
            var challenge = await admin.BeginQuorumRegistrationAsync(cancel);
            var key = GetOrOpenKey(user.Name);
            await admin.RegisterQuorumKeyAsync(key.PublicKey, challenge, key.Sign(SHA256.HashData(challenge.Span)), cancel);
            progress.Done($"{user.Name} signs approvals with {KeyFileOf(user.Name)}");
        }
    }

    /// <summary>Requires that several admins approve changes of users, changes of the cluster, and changes of this requirement itself.</summary>
    public async Task RequireApprovalsAsync(HsmClient client, CancellationToken cancel)
    {
        var current = await client.GetQuorumSettingsAsync(cancel);
        var wanted = (ulong)answers.Approvals;
        if ((current.User, current.Quorum, current.Cluster) != (wanted, wanted, wanted))
        {
            await ChangeAsync(client, () => client.SetQuorumValueAsync(QuorumService.OfAdmins, wanted, cancel), cancel);
        }
    }

    public void Dispose()
    {
        foreach (var form in _passwords.Values.SelectMany(forms => forms))
        {
            CryptographicOperations.ZeroMemory(form);
        }

        foreach (var key in _keys.Values)
        {
            key.Dispose();
        }
    }

    private ApprovalKey GetOrOpenKey(string admin)
    {
        if (!_keys.TryGetValue(admin, out var key))
        {
            // A key from `init` has the admin's password as its passphrase. Pass copies, because Open clears them.
            key = ApprovalKeyFile.Open(
                KeyFileOf(admin),
                () => [.. GetPasswordForms(admin, isNew: false).Select(form => form.ToArray())],
                () => readSecret(null, $"Passphrase of {KeyFileOf(admin)}", isNew: false)
            );
            _keys.Add(admin, key);
        }

        return key;
    }

    // Prompts once per admin, and caches the result. An existing password has several possible encodings ("forms"),
    // because earlier releases may have stored it differently. A new password has only one.
    private byte[][] GetPasswordForms(string admin, bool isNew)
    {
        if (!_passwords.TryGetValue(admin, out var forms))
        {
            var file = answers.PasswordFiles.GetValueOrDefault(admin);
            var promptForNew = $"New password of the admin {admin}, 8 to 32 characters";
            forms = isNew
                ? [TypedText.KeepFirstForm(readSecret(file, promptForNew, isNew: true))]
                : readSecret(file, $"Password of the admin {admin}", isNew: false);
            _passwords.Add(admin, forms);
        }

        return forms;
    }
}
