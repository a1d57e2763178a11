using Strongroom.Client;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms.Removing;

/// <summary>Takes HSMs out of their cluster. Each step can be repeated after an interruption.</summary>
public sealed class HsmMembership(Layout layout, TimeProvider time)
{
    private readonly ClusterControl _clusters = new(layout);
    private readonly HsmStateFolders _folders = new(layout);

    /// <summary>
    /// Removes an HSM from its cluster. First, another member releases it, which requires the admins' approval. Then the HSM destroys its keys, the other HSMs
    /// delete it from the cluster and begin a new epoch, and its directory is deleted. The HSMs refuse this if no other HSM would have the keys.
    /// </summary>
    /// <param name="credentials">The admins' approvals. None is needed if the setting auto-join is on.</param>
    /// <exception cref="HsmRefusedException">An HSM refused. The HSM was not removed.</exception>
    public async Task<Removal> RemoveAsync(DeployedCluster cluster, HsmRecord hsm, WireAdminWord[] credentials, CancellationToken cancel)
    {
        if (_clusters.Hsms(cluster).All(listed => listed.Hsm == hsm.Hsm))
        {
            throw new RefusalException($"{hsm.Hsm} is the only HSM that {cluster.Cluster} has on this machine.", Problem.LastHsm, cluster.Cluster);
        }

        await using var remaining = await ConnectToRemainingAsync(cluster, hsm.Hsm, cancel);
        if (!await ReleaseAsync(remaining, cluster, hsm.Hsm, credentials, cancel))
        {
            await ForgetAsync(cluster, hsm.Hsm, cancel);
            return Removal.NeverJoined;
        }

        new RootKeyCopies(layout).CopyUsedKeys([hsm]);
        var receipt = await EraseAsync(hsm, cancel);
        await remaining.WithdrawHsmAsync(hsm.Hsm, receipt, credentials, cancel);
        await ForgetAsync(cluster, hsm.Hsm, cancel);
        return receipt is null ? Removal.Lost : Removal.Erased;
    }

    /// <summary>Removes an HSM on another machine from the cluster.</summary>
    /// <param name="erase">Makes the HSM destroy its keys, as <see cref="LeaveAsync"/> does on that machine, and returns its receipt. If null, nobody can prove
    /// that the keys are destroyed.</param>
    public async Task RemoveRemoteAsync(
        DeployedCluster cluster,
        string hsm,
        Func<Task<ReadOnlyMemory<byte>>>? erase,
        WireAdminWord[] credentials,
        CancellationToken cancel
    )
    {
        await using var remaining = await ConnectToRemainingAsync(cluster, hsm, cancel);
        // If the HSM was on this machine and its removal was interrupted, its folder is still here.
        var isLeftHere = _folders.Contains(HsmId.Parse(hsm));
        var isMember = await ReleaseAsync(remaining, cluster, hsm, credentials, cancel);
        if (isMember)
        {
            var receipt = erase is null ? (ReadOnlyMemory<byte>?)null : await erase();
            await remaining.WithdrawHsmAsync(hsm, receipt, credentials, cancel);
        }
        else if (!isLeftHere)
        {
            throw new RefusalException($"{cluster.Cluster} has no HSM {hsm}.");
        }

        if (isLeftHere)
        {
            await ForgetAsync(cluster, hsm, cancel);
        }
    }

    /// <summary>Makes a leaving HSM of this machine destroy its keys. Returns its receipt for the others.</summary>
    /// <exception cref="RefusalException">The HSM does not answer, or can't use its keys.</exception>
    /// <exception cref="HsmRefusedException">The HSM stays in the cluster, for example because no other HSM would have the cluster's keys.</exception>
    public async Task<ReadOnlyMemory<byte>> LeaveAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var receipt = await EraseAsync(hsm, cancel)
            ?? throw new RefusalException($"{hsm.Hsm} does not serve, so nobody can prove that its keys are destroyed.");
        await new EndedAuditLogs(layout).TrySendErasedAsync(hsm, cancel);
        return receipt;
    }

    /// <summary>Stops an HSM that is not a member of the cluster, and deletes its directory. Its audit log is kept.</summary>
    public async Task ForgetAsync(DeployedCluster cluster, string hsm, CancellationToken cancel)
    {
        DeploymentFile.Change(layout, deployment => deployment with { Hsms = [.. deployment.Hsms.Where(record => record.Hsm != hsm)] });
        await new SupervisorControl(layout, time).AwaitRemovedAsync([hsm], cancel);
        var id = HsmId.Parse(hsm);
        if (_folders.Contains(id))
        {
            KeptAuditLogs.Keep(layout, id);
            await RootsOfTrust.DestroyAsync(layout.Hsm(id), cancel);
            _folders.Delete(id);
        }

        ClientFiles.FollowHsms(layout, cluster);
        await new EndedAuditLogs(layout).TrySendKeptAsync(cluster.Cluster, hsm, cancel);
    }

    private async Task<ControlClient> ConnectToRemainingAsync(DeployedCluster cluster, string leaving, CancellationToken cancel)
    {
        var member = await _clusters.ServingHsmAsync(cluster, except: leaving, cancel);
        var state = (HsmState)(await _clusters.DescribeHsmAsync(member, cancel)).State;
        if (state is HsmState.Active or HsmState.Initialized)
        {
            return new ControlClient(_clusters.ControlSocket(member));
        }

        throw new RefusalException(
            $"{leaving} was not removed, because no other HSM of {cluster.Cluster} serves on this machine now: {member.Hsm} is {state.ToString().ToLowerInvariant()}.",
            Problem.NoOtherHsmServes,
            cluster.Cluster
        );
    }

    // Asks a remaining HSM to allow the removal. Returns false if the cluster does not know the leaving HSM, which
    // happens if its creation was interrupted.
    private async Task<bool> ReleaseAsync(ControlClient remaining, DeployedCluster cluster, string hsm, WireAdminWord[] credentials, CancellationToken cancel)
    {
        try
        {
            await remaining.ReleaseHsmAsync(hsm, credentials, cancel);
            return true;
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.ArgumentsBad)
        {
            // ArgumentsBad can have other causes too. The caller deletes an unknown HSM, so check the members first.
            await using var client = await _clusters.ConnectAsync(cluster, cancel);
            var members = (await client.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), cancel)).Hsms;
            if (members.Any(member => member.Hsm == hsm))
            {
                throw;
            }

            return false;
        }
    }

    // Makes the HSM destroy its keys, and returns its receipt. The receipt is saved, because the HSM can't sign another
    // one. Returns null if the HSM does not run or can't open its keys.
    private async Task<ReadOnlyMemory<byte>?> EraseAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var savedReceipt = new ErasureReceiptFile(ErasureReceiptFile.PathOf(layout, hsm));
        try
        {
            await using var leaving = new ControlClient(_clusters.ControlSocket(hsm));
            if (!savedReceipt.Exists && await HasKeysOpenAsync(leaving, cancel))
            {
                var receipt = await leaving.EraseAsync(hsm.Hsm, cancel);
                if (!savedReceipt.Exists)
                {
                    await savedReceipt.WriteAsync(receipt, cancel);
                }
            }
        }
        catch (HsmUnreachableException)
        {
            // Even so, the HSM may have destroyed its keys and stored the receipt.
        }

        // Without the cast, null would become an empty receipt.
        return savedReceipt.Exists ? await savedReceipt.ReadAsync(cancel) : (ReadOnlyMemory<byte>?)null;
    }

    private async Task<bool> HasKeysOpenAsync(ControlClient hsm, CancellationToken cancel)
    {
        var description = await new HsmLiveness(time).AskAsync(hsm.DescribeAsync, cancel);
        return (HsmState)description.State is HsmState.Active or HsmState.Initialized;
    }
}
