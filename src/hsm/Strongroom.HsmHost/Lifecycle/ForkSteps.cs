using Strongroom.Audit;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Membership;
using Strongroom.Store;
using Strongroom.Store.Heads;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>The requests with which backups show a fork, and keep its sides.</summary>
internal sealed class ForkSteps(StateDirectory state, RunningHsm running, TrustInUse trust, StepRunner steps, TimeProvider clock)
{
    /// <summary>Returns a backup's proof: its last commits (heads), encrypted under the cluster key.</summary>
    public Task<byte[]> ProveAsync(string path, CancellationToken cancel) =>
        RunRefusingFileErrorsAsync(
            async () =>
            {
                var (_, cluster) = running.RequireServing();
                using var reader = BackupReader.Open(path);
                using var seal = reader.TryOpen(running.Root!) ?? throw new IdentityException($"{path} was made under another root of trust");
                using var kmsKeys = reader.Header.HasKms ? cluster.Module.KeyTokens.DeriveRecordKeys() : null;
                var head = await FindHeadAsync(reader.ReadAsync(seal, BackupSeal.Page, cancel), cluster.Identity.Keys);
                var kmsHead = kmsKeys is null ? default : await FindHeadAsync(reader.ReadAsync(seal, BackupSeal.KmsPage, cancel), kmsKeys);
                return new BackupProof(head, kmsHead).Seal(cluster.Identity.Keys);
            },
            cancel
        );

    /// <summary>Decrypts a <see cref="BackupProof"/>, and signs its head with this HSM's identity key.</summary>
    public Task<byte[]> SignAsync(ReadOnlyMemory<byte> proof, CancellationToken cancel) =>
        RunRefusingFileErrorsAsync(
            async () =>
            {
                var (hardware, cluster) = running.RequireServing();
                var opened = BackupProof.Open(cluster.Identity.Keys, proof) ?? throw new NotNowException("the backup's proof is not of the present epoch");
                return new SignedBackupHead(cluster.Identity.Cluster.Value, state.Hsm.Hsm, opened.Cluster).Write(hardware);
            },
            cancel
        );

    /// <summary>Stops the HSM if the newest backups have commits that its store lacks.</summary>
    /// <remarks>It does not wait for other steps, because the start waits for this call.</remarks>
    public async Task<CompareBackupsReply> CompareAsync(WireBackupProof[] proofs, CancellationToken cancel)
    {
        running.Backups.SetProofs(proofs);
        if (running is not { State: HsmState.Active, Cluster: { } cluster })
        {
            return new(Epoch: 0, Sequence: 0, KmsHeads: "");
        }

        var backups = running.Backups.Open(cluster.Identity.Keys);
        var laterEpochHeads = running.Backups.VerifyLaterEpochs(cluster.Identity, cluster.Module.Membership.Members);
        if (await cluster.Module.FindStoreTroubleAsync(cancel) is not null)
        {
            return new(Epoch: 0, Sequence: 0, KmsHeads: "");
        }

        var guard = new ForkGuard(state, cluster.Module, steps.Fail);
        Array.ForEach([.. laterEpochHeads, .. backups.Select(backup => backup.Cluster)], guard.StopIfHeadIsMissing);
        var position = cluster.Module.Position;
        return new(position.Epoch, position.Sequence, string.Join('\n', backups.Select(backup => backup.Kms)));
    }

    /// <summary>Writes a backup of one side of a fork. This also works while the HSM is unaccepted.</summary>
    public Task<BackupCopyReply> BackUpCopyAsync(BackupCopyRequest request, CancellationToken cancel) =>
        RunRefusingFileErrorsAsync(
            async () =>
            {
                _ = running.RequireUnsealed();
                var copy = new CopyBackup(state, running.Root!, trust.Current, clock);
                await copy.WriteAsync(request.Path, new StoreLocation(request.Store), new KmsSource(request.KmsStore, request.Files), cancel);
                await running.RecordWhenOpenAsync(AuditOperation.BackupBegin, "one side of a fork");
                return new BackupCopyReply();
            },
            cancel
        );

    private static async Task<HeadId> FindHeadAsync(IAsyncEnumerable<IReadOnlyList<StoredRecord>> pages, ClusterKeys keys) =>
        await pages
            .SelectMany(page => page)
            .Where(record => record.Path == Head.Path)
            .Select(head => SealedStore.OpenHead(keys, head.Value))
            .FirstOrDefaultAsync();

    // A fault of the caller's files must not stop the HSM.
    private Task<T> RunRefusingFileErrorsAsync<T>(Func<Task<T>> step, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                try
                {
                    return await step();
                }
                catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or ArgumentException or StateException or StoreException)
                {
                    throw new NotNowException(failed.Message);
                }
            },
            cancel
        );
}
