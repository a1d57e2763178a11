using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.ClusterKeyRotation;
using Strongroom.HsmHost.Clusters;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Backups;

/// <summary>Writes the backup file of a cluster, and restores a blank HSM from one. The caller must check that this is allowed.</summary>
internal sealed class ClusterBackups(StateDirectory state, Func<RootOfTrust> trust, TimeProvider clock)
{
    private const int Attempts = 5;

    // An empty file, whose modification time is the time of the last backup.
    private const string LastItem = "last-backup";

    private static readonly TimeSpan KeysArriveWithin = TimeSpan.FromSeconds(30);

    private long _copied;

    /// <summary>How many records the running or last backup has copied.</summary>
    public ulong Copied => (ulong)Interlocked.Read(ref _copied);

    /// <summary>How many keys in the last backup can't be decrypted.</summary>
    public ulong UnusableKeys { get; private set; }

    /// <summary>Returns when this HSM made its last backup. If it has not made any, returns when the HSM was created.</summary>
    public static DateTimeOffset LastMade(StateDirectory state) =>
        File.GetLastWriteTimeUtc(state.File(state.Has(LastItem) ? LastItem : StateDirectory.HsmFileName));

    /// <summary>Writes a backup, encrypted under this HSM's root of trust, and verifies it by reading it again.</summary>
    /// <param name="kms">The KMS to include in the backup. Null: none.</param>
    /// <returns>The state of the copied store, the number of the KMS's records, and the paths of the keys that can't be decrypted.</returns>
    public async Task<(BackedUpStore Cluster, ulong KmsRecords, List<string> Unusable)> WriteAsync(
        RootKey root,
        OpenCluster cluster,
        string path,
        KmsSource? kms,
        CancellationToken cancel
    )
    {
        // A backup with the KMS needs its domain keys. Wait until this HSM has got them from another one.
        var began = clock.GetTimestamp();
        while (kms is { HasKms: true } && !cluster.Module.KmsServers.IsHolder)
        {
            if (clock.GetElapsedTime(began) > KeysArriveWithin)
            {
                throw new StateException("this HSM lacks the KMS's domain keys, so its backup could not restore the KMS. Start the cluster's other HSMs");
            }

            await Task.Delay(TimeSpan.FromSeconds(0.2), clock, cancel);
        }

        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var made = await WriteOnceAsync(root, cluster, path, kms, cancel);
                UnusableKeys = (ulong)made.Unusable.Count;
                RecordTimeOfBackup();
                return made;
            }
            catch (Exception e) when (attempt < Attempts && e is (StoreException or StateException { InnerException: StoreException }))
            {
                // Try again: the copied revision was compacted, or a key was replaced during the backup.
            }
        }
    }

    /// <summary>Restores the cluster's keys and its store from a backup.</summary>
    /// <param name="passphrase">The passphrase or the combined shares of the HSM that made the backup. Empty if its root of trust was a file.</param>
    /// <param name="rootKeyFile">A copy of that HSM's root.key. Empty if its root of trust was a passphrase.</param>
    /// <param name="kms">Where to restore the KMS. Null: do not restore it.</param>
    /// <returns>The restored store. Null if the passphrase or key file is wrong.</returns>
    public async Task<BackedUpStore?> RestoreAsync(
        string path,
        ReadOnlyMemory<byte> passphrase,
        string rootKeyFile,
        KmsTarget? kms,
        RootKey root,
        HardwareIdentity identity,
        CancellationToken cancel
    )
    {
        using var reader = BackupReader.Open(path);
        using var oldRoot = await RootOfTrust.OpenElsewhereAsync(reader.Header.RootOfTrust, reader.Opener, reader.Header.Hsm, passphrase, rootKeyFile, cancel);
        using var seal = oldRoot is null ? null : reader.TryOpen(oldRoot);
        if (seal is null)
        {
            return null;
        }

        if (kms is not null)
        {
            await kms.PrepareAsync(isRepeated: state.Has(ClusterIdentity.RestoredItem), cancel);
        }

        ClusterIdentity.Discard(state);

        // Mark the restore before importing anything. Otherwise an interrupted restore would look like a damaged cluster.
        state.WriteText(ClusterIdentity.RestoredItem, path);
        var cluster = new StoreClusterId(reader.Header.Cluster);
        using var imported = ClusterIdentity.Import(state, root, identity, cluster, item => reader.OpenItem(seal, item), clock.GetUtcNow());
        if (reader.Header.HasTokenKeys)
        {
            using var tokenKeys = reader.OpenItem(seal, BackupReader.TokenKeys);
            if (tokenKeys.Length > 0)
            {
                new TokenKeyItem(state, root).Write(tokenKeys.Span);
            }
        }

        var copy = await StoreCopy.VerifyAsync(reader.ReadAsync(seal, BackupSeal.Page, cancel), imported.Keys, cancel);
        await AnchoredStore.FillAsync(state, root, cluster, () => reader.ReadAsync(seal, BackupSeal.Page, cancel), copy.Position.Epoch, cancel);
        if (kms is not null)
        {
            await kms.RestoreAsync(reader, seal, clock.GetUtcNow(), cancel);
        }

        state.WriteText(ClusterIdentity.RestoredItem, $"backup by {reader.Header.Hsm} of {reader.Header.Made:u}, {copy.Records} records at {copy.Position}");
        imported.WriteCreationItem();
        return copy;
    }

    private static async Task<BackedUpStore> VerifyAsync(
        IAsyncEnumerable<IReadOnlyList<StoredRecord>> pages,
        ClusterKeys keys,
        List<string> unusable,
        CancellationToken cancel
    )
    {
        using var copiedKeys = new CopiedKeys(keys);
        return await StoreCopy.VerifyAsync(pages, keys, AddIfUnusable, cancel);

        void AddIfUnusable(string path, byte[] content)
        {
            if (!copiedKeys.CanDecryptSecret(path, content))
            {
                unusable.Add(path);
            }
        }
    }

    private void RecordTimeOfBackup()
    {
        try
        {
            state.WriteText(LastItem, "");
        }
        catch (StateException)
        {
            // The backup is complete. Without this file, only the warning about an old backup comes too early.
        }
    }

    private async Task<(BackedUpStore Cluster, ulong KmsRecords, List<string> Unusable)> WriteOnceAsync(
        RootKey root,
        OpenCluster cluster,
        string path,
        KmsSource? kms,
        CancellationToken cancel
    )
    {
        var hasKms = kms is { HasKms: true };
        var mode = cluster.Module.Mode == ClusterMode.Fips ? "FIPS" : "NON_FIPS";
        var tokenKeyItem = new TokenKeyItem(state, root);
        using var tokenKeys = tokenKeyItem.Read();
        var (openedBy, opener) = trust().ExportOpener();
        var header = new BackupHeader(cluster.Identity.Cluster.Value, state.Hsm.Hsm, mode, openedBy, clock.GetUtcNow())
        {
            HasTokenKeys = tokenKeys is not null || hasKms,
            HasKms = hasKms,
        };
        using var seal = BackupSeal.Generate(root, header, opener, out var sealedKey);
        using var writer = new BackupWriter(path, header, opener, sealedKey, seal);
        cluster.Identity.Export(writer.WriteItem);
        if (header.HasTokenKeys)
        {
            writer.WriteItem(BackupReader.TokenKeys, tokenKeys is null ? [] : tokenKeys.Span);
        }

        var kmsRotation = cluster.Module.KmsRotation.Current;

        // Copy the KMS before the cluster, so that the cluster's copy contains every token epoch that the KMS's records need.
        if (kms is not null)
        {
            await kms.WriteAsync(writer, cancel);
        }

        await cluster.CopyAsync(
            page =>
            {
                writer.WriteRecords(page, BackupSeal.Page);
                Interlocked.Exchange(ref _copied, (long)writer.Records);
                return Task.CompletedTask;
            },
            cancel
        );

        // The domain keys were written before the records, and must still match them.
        // After a StoreException, the caller repeats the backup.
        using var tokenKeysNow = tokenKeyItem.Read();
        var haveTokenKeysChanged = tokenKeysNow is not null && (tokenKeys is null || !tokenKeysNow.Span.SequenceEqual(tokenKeys.Span));
        if (haveTokenKeysChanged)
        {
            throw new StoreException("a domain key of the KMS was created or destroyed during the backup");
        }

        if (hasKms && cluster.Module.KmsRotation.Current != kmsRotation)
        {
            throw new StoreException("the KMS's identity or metadata key was replaced during the backup");
        }

        var draft = writer.Finish();

        // Verify the file. This uses only the file itself and the root of trust.
        using var reader = BackupReader.Open(draft);
        using var reopenedSeal = reader.TryOpen(root) ?? throw new StateException($"{draft} can't be read back after it was written");
        using var keys = EpochKeyItem.Read(reader.OpenItem(reopenedSeal, BackupReader.ClusterKey), cluster.Identity.Cluster, draft);

        // The commit that begins an epoch is encrypted with the previous cluster key. So the verification passes even
        // if the file lacks the newest key. To detect that, read the store (the result is not needed) and compare epochs.
        _ = await cluster.Module.FindStoreTroubleAsync(cancel);
        if (cluster.Identity.Keys.CurrentEpoch > keys.CurrentEpoch)
        {
            throw new StoreException("the cluster key was replaced during the backup");
        }

        // An unusable key is only reported. Refusing the backup would leave all other keys without one.
        var unusable = new List<string>();
        var verifiedStore = await VerifyAsync(reader.ReadAsync(reopenedSeal, BackupSeal.Page, cancel), keys, unusable, cancel);
        var kmsRecords = hasKms ? await KmsSource.VerifyAsync(reader, reopenedSeal, cluster.Module, unusable, cancel) : 0;
        writer.Keep();
        return (verifiedStore, kmsRecords, unusable);
    }
}
