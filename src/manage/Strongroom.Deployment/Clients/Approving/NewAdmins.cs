using Strongroom.Client;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clients.Approving;

/// <summary>The steps before an admin is added or removed.</summary>
public static class NewAdmins
{
    /// <summary>Lets the cluster encrypt a new admin's password and public key, and writes the files.</summary>
    /// <returns>The fingerprint that approvers will see.</returns>
    public static async Task<string> PrepareAsync(
        HsmClient client,
        string cluster,
        NewAdminFiles files,
        byte[] password,
        Func<byte[][]> askPassphrase,
        CancellationToken cancel
    )
    {
        var reply = await files.UseKeyAsync(password, askPassphrase, key =>
        {
            var signature = key.Sign(OperationTexts.DigestOfNewAdmin(cluster, files.Name));
            return client.CallAsync<PrepareAdminRequest, PrepareAdminReply>(new(files.Name, password, key.PublicKey, signature), cancel);
        });
        files.Write(reply.Encrypted.Span);
        return OperationTexts.FingerprintOfNewAdmin(reply.Encrypted.Span);
    }

    /// <summary>Refuses a deletion that would fail, before admins are asked to approve it. The HSM checks this again.</summary>
    public static async Task RequireDeletableAsync(HsmClient client, string name, CancellationToken cancel)
    {
        var admins = (await client.ListUsersAsync(cancel)).Where(user => user.Role == (ulong)Role.Admin).ToArray();
        if (!admins.Any(admin => admin.Name == name))
        {
            throw new RefusalException($"There is no admin {Printable.Text(name)}.", "`strongroom user list` shows the admins.");
        }

        var needed = (await client.GetQuorumSettingsAsync(cancel)).Quorum;
        var remainingApprovers = admins.Count(admin => admin.Approves && admin.Name != name);
        if (needed > 1 && (ulong)remainingApprovers < needed)
        {
            throw new RefusalException(
                $"Without {name}, the cluster would have fewer than the {needed} approvers that it needs.",
                "First add another admin: strongroom admin create NAME"
            );
        }
    }
}
