using Strongroom.Client;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Approvals;

/// <summary>The approvals of several admins for one operation. They are valid only in the login that requested them.</summary>
/// <param name="client">A client that is logged in as an admin.</param>
/// <param name="service">The quorum service to which the operation belongs: <see cref="QuorumService.User"/> or <see cref="QuorumService.Cluster"/>.</param>
public sealed class AdminApprovals(HsmClient client, QuorumService service)
{
    public QuorumService Service => service;

    /// <summary>How many admins must approve the operation. 0 and 1 mean that no approvals are needed.</summary>
    public async Task<int> ReadQuorumAsync(CancellationToken cancel)
    {
        var settings = await client.GetQuorumSettingsAsync(cancel);
        return (int)(service == QuorumService.User ? settings.User : settings.Cluster);
    }

    /// <summary>Refuses a wrong name before admins approve it. The HSM checks names only afterwards.</summary>
    public async Task CheckTargetAsync(ApprovedChange change, CancellationToken cancel)
    {
        if (change.Operation == ApprovedOperation.WithdrawKmsServer)
        {
            var servers = await client.ListKmsServersAsync(cancel);
            RequireListed(change.Target, servers.Select(server => server.Name), "KMS server", "kms server list");
        }
        else if (change.Operation == ApprovedOperation.WithdrawKeyPartner)
        {
            var partners = (await client.ListKeyPartnersAsync(cancel)).Partners;
            RequireListed(change.Target, partners.Select(partner => partner.Name), "partner", "kms partner list");
        }
        else if (change.Role is { } role)
        {
            await CheckUsersAsync(change, role, cancel);
        }
    }

    /// <summary>Writes or replaces the token file that the admins sign to approve only this change.</summary>
    public async Task RequestAsync(string file, ApprovedChange change, CancellationToken cancel)
    {
        ReadOnlyMemory<byte> approvalData;
        try
        {
            approvalData = await GenerateTokenAsync(change, cancel);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.ActionProhibited)
        {
            // An admin can have only one token per service, and an interrupted command has left one. That token is
            // useless in this login, so delete it.
            await client.DeleteQuorumTokensAsync(all: false, cancel);
            approvalData = await GenerateTokenAsync(change, cancel);
        }

        var serviceName = service == QuorumService.User ? "user-management" : "cluster-management";
        await QuorumTokenFile.WriteAsync(file, QuorumTokenFile.New(serviceName, approvalData), cancel);
    }

    /// <summary>Sends a signed token file to the HSM. This login may then run the approved operation once.</summary>
    /// <exception cref="InvalidDataException">The file is not a token file.</exception>
    public Task SubmitAsync(string file, CancellationToken cancel)
    {
        var (approvalData, approvals) = QuorumTokenFile.ReadApproved(file);
        return client.ApproveQuorumTokenAsync(approvalData, approvals, cancel);
    }

    private static void RequireListed(string name, IEnumerable<string> names, string kind, string listCommand)
    {
        if (!names.Contains(name))
        {
            var remedy = $"`strongroom {listCommand}` shows the names.";
            throw new RefusalException($"There is no {kind} {Printable.Text(name)}.", remedy);
        }
    }

    private async Task CheckUsersAsync(ApprovedChange change, Role role, CancellationToken cancel)
    {
        var users = await client.ListUsersAsync(cancel);
        var names = users.Where(user => user.Role == (ulong)role).Select(user => user.Name).ToArray();

        // The target begins with the user. The new owner or other details can follow.
        var words = change.Target.ToLowerInvariant().Split(' ', ',');
        if (change.Operation != ApprovedOperation.CreateUser)
        {
            RequireListed(words[0], names, RoleName.Of(role), "user list");
        }
        else if (names.Contains(words[0]))
        {
            throw new RefusalException($"The {RoleName.Of(role)} {words[0]} already exists.");
        }

        if (change.Operation == ApprovedOperation.DeleteKeyOwner)
        {
            RequireListed(words[1], names, RoleName.Of(role), "user list");
        }
    }

    private async Task<ReadOnlyMemory<byte>> GenerateTokenAsync(ApprovedChange change, CancellationToken cancel)
    {
        if (change.Key.IsEmpty)
        {
            return await client.GenerateQuorumTokenAsync(change.Operation, change.Target, change.Role, cancel);
        }

        var request = new GenerateEnrolmentTokenRequest((ulong)change.Operation, change.Target, change.Key);
        return (await client.CallAsync<GenerateEnrolmentTokenRequest, GenerateEnrolmentTokenReply>(request, cancel)).ApprovalData;
    }
}
