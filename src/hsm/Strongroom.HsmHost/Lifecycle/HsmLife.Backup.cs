using Microsoft.Extensions.Logging;
using Strongroom.Audit;
using Strongroom.Crypto;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Outcomes;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Identity;
using Strongroom.HsmHost.State;
using Strongroom.HsmHost.Trust;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Backups;
using Strongroom.Store.Sealing;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Lifecycle;

// Backup and restore, and the acceptance of a store that is older than this HSM's anchor.
internal sealed partial class HsmLife
{
    private static readonly TimeSpan LookForAcceptance = TimeSpan.FromSeconds(1);

    /// <summary>Writes a backup of the cluster, encrypted under this HSM's root of trust, and verifies it by reading it again.</summary>
    /// <param name="path">The absolute path of the backup. An existing file is not overwritten.</param>
    /// <param name="kms">The KMS to include in the backup. Null: none.</param>
    /// <param name="cancel">Cancels the backup and leaves no files behind.</param>
    public Task<BackupWithKmsReply> BackupAsync(string path, KmsSource? kms, CancellationToken cancel) =>
        StepAsync(
            async () =>
            {
                _ = Unsealed();
                var cluster = _cluster is { Identity.IsInitialized: true } open
                    ? open
                    : throw new NotNowException("there is nothing to back up before the cluster is initialized");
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
                    var (made, kmsRecords) = await _backups.WriteAsync(_root!, cluster, path, kms, cancel);
                    await cluster.Module.Audit.RecordAsync(AuditOperation.BackupEnd, $"{path}: {made.Records} records at {made.Position}");
                    var bytes = (ulong)new FileInfo(path).Length;
                    Log.BackedUp(_logger, path, made.Records, made.Position.Epoch, made.Position.Sequence);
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

    /// <summary>Restores a backup to this blank HSM. The HSM serves when admins have accepted the store.</summary>
    /// <param name="path">The absolute path of the backup.</param>
    /// <param name="passphrase">The passphrase of the HSM that made the backup. Empty if its root of trust was a file.</param>
    /// <param name="rootKeyFile">A copy of that HSM's root.key. Empty if its root of trust was a passphrase.</param>
    /// <param name="kms">Where to restore the KMS in the backup. Null: do not restore it.</param>
    /// <returns>False if the passphrase or key file is wrong.</returns>
    public Task<bool> RestoreAsync(string path, ReadOnlyMemory<byte> passphrase, string rootKeyFile, KmsTarget? kms, CancellationToken cancel) =>
        StepAsync(
            async () =>
            {
                var identity = Unsealed();
                if (_cluster is not null || _unaccepted is not null)
                {
                    throw new NotNowException("this HSM already has a cluster; a backup is restored into a new one");
                }

                if (!identity.IsCertified)
                {
                    throw new BirthException("this HSM has no hardware certificates yet; hold the ceremony first");
                }

                await RequireNoStoreAsync("a restore was interrupted", cancel);

                try
                {
                    if (await _backups.RestoreAsync(path, passphrase, rootKeyFile, kms, _root!, identity, cancel) is not { } restored)
                    {
                        await _guesses.PunishAsync(cancel);
                        return false;
                    }

                    Log.Restored(_logger, path, restored.Records, restored.Position.Epoch, restored.Position.Sequence);
                }
                catch (Exception e) when (e is StateException or StoreException)
                {
                    ClusterIdentity.Discard(_state);
                    throw new BirthException($"nothing was restored: {e.Message}");
                }

                await WhenPossibleAsync(() => OpenClusterAsync(_root!, cancel), cancel);
                Log.Reached(_logger, _state.Hsm.Hsm, State.ToString());
                return true;
            },
            cancel
        );

    private void WaitForAcceptance(Acceptance acceptable, string cause, RootKey root)
    {
        _waitsFor = LifeSteps.Shorten(cause);
        _unaccepted = acceptable;
        Log.Unaccepted(_logger, cause);
        _ = FollowAcceptanceAsync(acceptable, root);
    }

    // The admins decide only once, on any HSM of the cluster. This begins a new epoch. The other HSMs detect it in the store and continue.
    private async Task FollowAcceptanceAsync(Acceptance asked, RootKey root)
    {
        while (ReferenceEquals(_unaccepted, asked) && !_steps.AreOver && !Failed.IsCompleted)
        {
            await Task.Delay(LookForAcceptance, _clock);
            try
            {
                await StepAsync(
                    async () => _ = ReferenceEquals(_unaccepted, asked) && !_steps.AreOver && await TryFollowAsync(root, CancellationToken.None),
                    CancellationToken.None
                );
            }
            catch (NotNowException)
            {
                // This HSM has failed and has logged the reason, or the store does not answer at the moment.
            }
        }
    }

    // Opens the cluster if admins have accepted the store on another HSM.
    private async Task<bool> TryFollowAsync(RootKey root, CancellationToken cancel)
    {
        if (!await new StoreAcceptance(_state, root).HasNewEpochAsync(cancel))
        {
            return false;
        }

        await OpenClusterAsync(root, cancel);
        Log.Reached(_logger, _state.Hsm.Hsm, State.ToString());
        return true;
    }

    /// <summary>
    /// Accepts a store that is older than the anchor, and begins a new epoch. This needs as many admins as the quorum requires. If admins
    /// have already accepted the store on another HSM, this HSM uses their decision.
    /// </summary>
    /// <param name="words">The names, passwords and signatures of the admins.</param>
    /// <returns>Null if a name, a password or a second factor is wrong.</returns>
    public Task<AcceptStoreReply?> AcceptStoreAsync(IReadOnlyList<AdminWord> words, CancellationToken cancel) =>
        StepAsync<AcceptStoreReply?>(
            async () =>
            {
                _ = Unsealed();
                if (_unaccepted is not { } asked)
                {
                    throw new NotNowException("there is nothing to accept: the store matches what this HSM remembers");
                }

                if (asked.IsOfBackup)
                {
                    _state.ReadInheritedSettings();
                }

                if (!await TryFollowAsync(_root!, cancel) && !await TryAcceptAsync(asked, _root!, words, cancel))
                {
                    await _guesses.PunishAsync(cancel);
                    Log.WrongAdmin(_logger, _guesses.Wrong);
                    return null;
                }

                var position = _cluster?.Module.Position ?? throw new NotNowException($"the store changed while it was being accepted: {_waitsFor}");
                return new AcceptStoreReply(asked.Head.Epoch, asked.Head.Sequence, position.Epoch);
            },
            cancel
        );

    // Returns false if a name, a password or a second factor is wrong.
    private async Task<bool> TryAcceptAsync(Acceptance asked, RootKey root, IReadOnlyList<AdminWord> words, CancellationToken cancel)
    {
        var acceptance = new StoreAcceptance(_state, root);
        try
        {
            var proven = await acceptance.ProveAdminsAsync(asked, words, _clock, cancel);
            if (!proven.IsOk)
            {
                return proven.Cause == Refusals.NoSuchAdmin ? false : throw new NotNowException(proven.Cause.ToString());
            }
        }
        catch (DamagedRecordsException more) when (more.Acceptable!.Damaged != asked.Damaged)
        {
            // The admins knew that the store is older, but not yet that some of its records are damaged.
            WaitForAcceptance(more.Acceptable!, more.Message, root);
            throw new NotNowException($"nothing was accepted yet: {more.Message.TrimEnd('.')}. Accept that, too");
        }
        catch (StoreException changed) when (changed.Fatal)
        {
            // Admins have already accepted the store on another HSM, or somebody has replaced the store since this HSM read it.
            await OpenClusterAsync(root, cancel);
            return true;
        }

        var admins = string.Join(", ", words.Select(word => word.Name).Distinct());
        _guesses.Forgive();
        acceptance.Keep(asked, admins);
        await WhenPossibleAsync(() => OpenClusterAsync(root, cancel), cancel);
        Log.Accepted(_logger, admins, asked.Head.Epoch, asked.Head.Sequence, _cluster?.Module.Position.Epoch ?? 0);
        return true;
    }
}
