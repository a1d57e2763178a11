using Microsoft.Extensions.Logging;
using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Membership;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Membership;
using Strongroom.Store;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Destroys the keys of an HSM that leaves its cluster, and signs a receipt for the other members.</summary>
internal sealed class ErasureSteps(StateDirectory state, RunningHsm running, StepRunner steps, ILogger logger)
{
    private const int ReceiptFormat = 1;
    private const string WasErased = "this HSM was erased: delete it";
    private const string ReceiptItem = "erased.receipt";
    private const string ErasingItem = "erasing.receipt";

    /// <summary>Leaves the cluster, stops serving, and destroys this HSM's keys.</summary>
    /// <param name="hsm">The id of this HSM, to confirm the erasure.</param>
    /// <param name="cancel">Cancels the call before anything is destroyed.</param>
    /// <returns>The proof for <see cref="MembershipSteps.WithdrawAsync"/>.</returns>
    public Task<Outcome<byte[]>> EraseAsync(string hsm, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                var identity = running.RequireUnsealed();
                if (hsm != state.Hsm.Hsm)
                {
                    throw new NotNowException($"this is {state.Hsm.Hsm}, not {hsm}; nothing was erased");
                }

                if (running.Unaccepted is not null)
                {
                    throw new NotNowException(
                        "this HSM's store waits for an admin to accept it, so nobody can tell whether another HSM has the cluster's keys; nothing was erased"
                    );
                }

                var leaving = running.Cluster is { } cluster
                    ? await new Leaving(hsm, identity, cluster.Identity, cluster.Module).BeginAsync(cancel)
                    : Outcome.Ok;
                if (!leaving.IsOk)
                {
                    return leaving.Cause;
                }

                var receipt = await BeginErasureAsync(identity, hsm, cancel);
                steps.TryFail(WasErased);
                if (running.Service is { } service)
                {
                    await service.StopListeningAsync();
                }

                FinishErasure();
                Log.Erased(logger);
                return (Outcome<byte[]>)receipt;
            },
            cancel
        );

    /// <summary>Stops the start of an erased HSM. It first completes the erasure if that was interrupted.</summary>
    public void RefuseIfErased()
    {
        if (state.Has(ErasingItem))
        {
            FinishErasure();
        }

        if (state.Has(ReceiptItem))
        {
            throw new StateException(WasErased);
        }
    }

    public static void RequireReceipt(ReadOnlyMemory<byte> receipt, Member leaving, string cluster)
    {
        var (content, signature) = SignedStatement.Read(receipt);
        SignedStatement.RequireSignature(leaving.IdentityKey.Span, "receipt", content, signature);
        if (!content.AsSpan().SequenceEqual(EncodeReceipt(cluster, leaving.Hsm)))
        {
            throw new IdentityException($"that is not a receipt of {leaving.Hsm} in {cluster}");
        }
    }

    // Saves the signed receipt first. The reply may be lost, and without its keys the HSM can't sign another receipt.
    // If the write fails, this HSM tells the cluster that it remains a member.
    private async Task<byte[]> BeginErasureAsync(HardwareIdentity identity, string hsm, CancellationToken cancel)
    {
        var receipt = SignedStatement.Write(identity, "receipt", EncodeReceipt(running.Cluster?.Identity.Cluster.Value ?? "", hsm));
        var path = state.File(ErasingItem);
        try
        {
            await running.RecordAsync(AuditOperation.EraseHsm, hsm);
            StateFile.Write(path, receipt);
            return receipt;
        }
        catch (Exception failed) when (failed is StateException or AuditFailedException)
        {
            if (File.Exists(path))
            {
                File.Delete(path); // If this file remained, the next start would erase this HSM.
                Files.DiskSync.DirectoryOf(path);
            }

            var remainsMember = running.Cluster is null || (await running.Cluster.Module.Membership.StayAsync(cancel)).IsOk;
            var consequence = remainsMember ? "and this HSM serves as before" : "but the other HSMs do not rely on this one until it is erased";
            throw new NotNowException($"{PassingFault.Describe(failed)}. Nothing was erased, {consequence}. When the cause is removed, erase it again");
        }
    }

    // Destroys the keys. If the process ends meanwhile, the next start calls this again.
    // The receipt is renamed last, so that it never confirms an incomplete erasure.
    private void FinishErasure()
    {
        if (Zeroization.DestroyRootKey(state.Path) is { } trouble)
        {
            Log.Banner(logger, trouble);
        }

        ClusterIdentity.Discard(state);
        AnchoredStore.Forget(state);
        File.Move(state.File(ErasingItem), state.File(ReceiptItem), overwrite: true);
        Files.DiskSync.DirectoryOf(state.File(ReceiptItem));
    }

    private static byte[] EncodeReceipt(string cluster, string hsm) => RecordCbor.Write(length: 3, ReceiptFormat, writer =>
        {
            writer.WriteTextString(cluster);
            writer.WriteTextString(hsm);
        });
}
