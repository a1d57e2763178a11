using Microsoft.Extensions.Logging;
using Strongroom.Audit;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Clusters;
using Strongroom.Store;

namespace Strongroom.HsmHost.Lifecycle;

internal sealed class BackupSteps(StateDirectory state, RunningHsm running, ClusterBackups backups, SlowedGuesses guesses, StepRunner steps, ILogger logger)
{
    private const int MaxKeysLogged = 20;

    /// <summary>Writes a backup of the cluster, encrypted under this HSM's root of trust, and verifies it by reading it again.</summary>
    /// <param name="path">The absolute path of the backup. An existing file is not overwritten.</param>
    /// <param name="kms">The KMS to include in the backup. Null: none.</param>
    /// <param name="cancel">Cancels the backup and leaves no files behind.</param>
    public Task<BackupWithKmsReply> BackupAsync(string path, KmsSource? kms, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                _ = running.RequireUnsealed();
                if (running.Cluster is not { Identity.IsInitialized: true } cluster)
                {
                    throw new NotNowException("there is nothing to back up before the cluster is initialized");
                }

                if (!Path.IsPathFullyQualified(path) || path.EndsWith('/'))
                {
                    throw new NotNowException($"{path} is not the absolute path of a file");
                }

                if (File.Exists(path))
                {
                    throw new NotNowException($"{path} already exists; a backup never overwrites a file");
                }

                await cluster.Module.Audit.RecordAsync(AuditOperation.BackupBegin, path);
                try
                {
                    var (made, kmsRecords, unusable) = await backups.WriteAsync(running.Root!, cluster, path, kms, cancel);
                    await cluster.Module.Audit.RecordAsync(AuditOperation.BackupEnd, $"{path}: {made.Records} records at {made.Position}");
                    var bytes = (ulong)new FileInfo(path).Length;
                    Log.BackedUp(logger, path, made.Records, made.Position.Epoch, made.Position.Sequence);
                    if (unusable.Count > 0)
                    {
                        Log.BackedUpUnusableKeys(logger, path, unusable.Count, string.Join(", ", unusable.Take(MaxKeysLogged)));
                    }

                    return new BackupWithKmsReply(made.Records, made.Position.Epoch, made.Position.Sequence, kmsRecords, bytes);
                }
                catch (Exception e) when (e is IOException or UnauthorizedAccessException or StateException or StoreException)
                {
                    // Possible causes are a full disk, a missing folder, or a store that does not answer. The HSM itself is not affected.
                    await cluster.Module.Audit.RecordFailureAsync(AuditOperation.BackupEnd, $"{path}: failed");
                    throw new NotNowException($"no backup was made: {e.Message}");
                }
            },
            cancel
        );

    /// <inheritdoc cref="BackupInspection.RunAsync"/>
    public Task<InspectBackupReply?> InspectAsync(InspectBackupRequest request, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                _ = running.RequireUnsealed();
                var inspection = await BackupInspection.RunAsync(request, running.Root!, cancel);
                if (inspection is null) // The passphrase or key file is wrong.
                {
                    await guesses.DelayWrongGuessAsync(cancel);
                }

                return inspection;
            },
            cancel
        );

    /// <summary>Counts the keys that are newer than a backup's sequence number. Does not wait for steps.</summary>
    public ulong CountNewKeys(ulong sequence) =>
        running is { State: HsmState.Active, Cluster: { } cluster } ? cluster.Module.Cluster.CountKeysAfter(sequence) : 0;

    /// <summary>Restores a backup (absolute path) to this blank HSM. It serves when admins accept the store.</summary>
    /// <returns>False if the passphrase or key file is wrong.</returns>
    /// <seealso cref="ClusterBackups.RestoreAsync"/>
    public Task<bool> RestoreAsync(string path, ReadOnlyMemory<byte> passphrase, string rootKeyFile, KmsTarget? kms, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                var identity = running.RequireUnsealed();
                if (running.Cluster is not null || running.Unaccepted is not null)
                {
                    throw new NotNowException("this HSM already has a cluster; a backup is restored into a new one");
                }

                identity.RequireCertified();
                if (!state.Has(ClusterIdentity.RestoredItem))
                {
                    await new StoreLocation(state).RequireAbsentAsync("a restore into another HSM was interrupted", cancel);
                }

                try
                {
                    if (await backups.RestoreAsync(path, passphrase, rootKeyFile, kms, running.Root!, identity, cancel) is not { } restored)
                    {
                        await guesses.DelayWrongGuessAsync(cancel);
                        return false;
                    }

                    Log.Restored(logger, path, restored.Records, restored.Position.Epoch, restored.Position.Sequence);
                }
                catch (Exception e) when (e is StateException or StoreException)
                {
                    ClusterIdentity.Discard(state);
                    throw new IdentityException($"nothing was restored: {e.Message}");
                }

                await running.RetryUntilPossibleAsync(() => running.OpenClusterAsync(running.Root!, cancel), cancel);
                running.LogState();
                return true;
            },
            cancel
        );
}
