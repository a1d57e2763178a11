using Strongroom.Client;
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
    public async Task<int> CountAsync(CancellationToken cancel)
    {
        var settings = await client.GetQuorumSettingsAsync(cancel);
        return (int)(service == QuorumService.User ? settings.User : settings.Cluster);
    }

    /// <summary>Writes or replaces the token file that the admins sign to approve only this change.</summary>
    public async Task RequestAsync(string file, ApprovedChange change, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(change);
        ReadOnlyMemory<byte> approvalData;
        try
        {
            approvalData = await GenerateAsync(change, cancel);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.ActionProhibited)
        {
            // An admin can have only one token for a service, and an interrupted command leaves its own. No other login can use that one.
            await client.DeleteQuorumTokensAsync(all: false, cancel);
            approvalData = await GenerateAsync(change, cancel);
        }

        var serviceName = service == QuorumService.User ? "user-management" : "cluster-management";
        await QuorumTokenFile.WriteAsync(file, QuorumTokenFile.New(serviceName, approvalData), cancel);
    }

    /// <summary>Sends the signed file to the HSM. One such operation is then allowed in this login.</summary>
    /// <exception cref="InvalidDataException">The file is not a token file.</exception>
    public Task ShowAsync(string file, CancellationToken cancel)
    {
        var (approvalData, approvals) = QuorumTokenFile.ReadApproved(file);
        return client.ApproveQuorumTokenAsync(approvalData, approvals, cancel);
    }

    private async Task<ReadOnlyMemory<byte>> GenerateAsync(ApprovedChange change, CancellationToken cancel)
    {
        try
        {
            if (change.Key.IsEmpty)
            {
                return await client.GenerateQuorumTokenAsync(change.Operation, change.Target, change.Role, cancel);
            }

            var request = new GenerateEnrolmentTokenRequest((ulong)change.Operation, change.Target, change.Key);
            return (await client.CallAsync<GenerateEnrolmentTokenRequest, GenerateEnrolmentTokenReply>(request, cancel)).ApprovalData;
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.FunctionNotSupported && !change.Key.IsEmpty)
        {
            // The tokens of release 0.9.0 name no key. Their approvers see that.
            return await GenerateAsync(change with { Key = default }, cancel);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.FunctionNotSupported)
        {
            // During an upgrade of the cluster, an HSM may still have an earlier release. The tokens of such an HSM name only the service.
            return await client.GenerateQuorumTokenAsync(service, key: null, cancel);
        }
    }
}
