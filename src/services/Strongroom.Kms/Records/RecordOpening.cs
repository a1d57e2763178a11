using Strongroom.Aws.Records;
using Strongroom.Crypto;
using Strongroom.Kms.Kmip;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;
using Strongroom.Store.Sqlite;

namespace Strongroom.Kms.Records;

/// <summary>Opens or creates the KMS's records, and carries out the admins' decisions about older or damaged ones.</summary>
/// <param name="folder">The absolute path of the records' folder. Nothing else may use its files.</param>
/// <param name="shared">Where the records are, if they are not in the folder.</param>
/// <param name="reachedEpoch">The epoch that the records have reached, as the HSMs know it. An earlier head counts as an older copy.</param>
/// <param name="anchorKey">The key of the anchor, which only this server has. It is copied.</param>
/// <param name="anchorCopy">See <see cref="KmsSetup.AnchorCopy"/>. Null: there is no copy.</param>
internal sealed class RecordOpening(
    string folder,
    SharedRecords? shared,
    ClusterKeys keys,
    ulong reachedEpoch,
    SecretBuffer anchorKey,
    string? anchorCopy,
    TimeProvider time
)
{
    public static readonly StoreHsmId Server = new("kms");

    private readonly DamagedRecords _damaged = new(Path.GetDirectoryName(folder)!);
    private readonly OlderRecords _older = new(Path.GetDirectoryName(folder)!);
    private readonly ForkFiles _fork = new(folder);

    // If this file exists and the records do not, the records were lost. KmsSource in the HSM checks for the same file name.
    private readonly string _hadRecordsFile = Path.Combine(Path.GetDirectoryName(folder)!, "had-records.json");

    /// <summary>The heads of other servers and of backups, which the records must contain.</summary>
    public WitnessedHead[] Witnessed { get; init; } = [];

    /// <exception cref="StoreException">The records are damaged, belong to another cluster, or were replaced by an older copy.</exception>
    public async Task<RecordStore> OpenAsync(CancellationToken cancel)
    {
        var state = new KmsState(time);
        await (shared is null ? CreateOwnAsync(cancel) : CreateSharedAsync(shared, cancel));
        var accepted = _older.ReadAccepted(keys);
        var opened = await OpenVerifiedAsync(state, accepted, cancel);
        try
        {
            var isUndecided = _older.IsUndecided;
            bool ContinuesAccepted() => accepted is not null && opened.Continues(new(accepted.Head, accepted.HeadHash));
            if (isUndecided && !ContinuesAccepted())
            {
                var (position, hash) = opened.Newest;

                // Keep a request that is not approved yet, because an admin with a second factor may be signing it.
                var unapproved = accepted is null ? _older.Found : null;
                var request = unapproved ?? new Acceptance(position, hash, position, hash);
                _older.SaveFound(request);
                throw new StoreException($"{OlderRecords.Describe(request)}. Repeat: strongroom store accept");
            }

            // List damaged KMIP objects before they are removed, so that their names are not free after a crash.
            _damaged.BeginRepair([.. opened.Damaged.Where(MissingObjects.IsObjectPath)]);

            // Undecided records always need this commit, even if other servers have written since the approval.
            if (accepted is not null && (isUndecided || NeedsAcceptanceCommit(accepted, opened)))
            {
                opened.SkipPast(accepted.IsOfBackup ? default : accepted.Anchor);
                await CommitAsync(opened, state, set => ContinueWithout(set, opened.Damaged, isOlder: true), cancel);
            }
            else if (opened.Damaged.Count > 0)
            {
                await CommitAsync(opened, state, set => ContinueWithout(set, opened.Damaged, isOlder: false), cancel);
            }

            if (accepted is not null || _older.WentBack)
            {
                await RestartWaitingPeriodsAsync(opened, state, cancel);
                await AssumeSecretsReadAsync(opened, state, cancel);
            }

            _damaged.EndRepair([.. opened.Damaged.Where(path => !DeploymentHead.Covers(path))]);
            _fork.RecordOpened(opened);
            if (isUndecided)
            {
                _older.MarkDecided();
            }

            _older.EndAcceptance();
            WriteHadRecordsFile();
            return new RecordStore(keys, opened, state, isShared: shared is not null);
        }
        catch
        {
            await opened.DisposeAsync();
            throw;
        }
    }

    /// <summary>Derives the key of a server's anchor from its first instance key. The caller must dispose it.</summary>
    public static SecretBuffer DeriveAnchorKey(ReadOnlySpan<byte> instanceKey) => Hkdf.DeriveKey(instanceKey, default, "strongroom kms anchor v1"u8, 32);

    /// <summary>Creates an empty anchor. Later, this file holds the newest commit, to detect a rollback.</summary>
    public static void CreateAnchor(string path, SecretBuffer key, StoreClusterId cluster) => Anchor.Create(path, key, cluster, Server).Dispose();

    private static string DatabaseIn(string records) => Path.Combine(records, "kms.db");

    private static string AnchorIn(string records) => Path.Combine(records, "anchor");

    private static async Task CommitAsync(SealedStore store, KmsState state, Action<ChangeSet> change, CancellationToken cancel)
    {
        var result = await store.Committer.CommitAsync(
            view =>
            {
                var set = new ChangeSet(state, view, oldestEpoch: 0);
                change(set);
                return Proposal.Write(true, set.Changes); // The result value is not used.
            },
            cancel
        );
        if (result.Status == ChangeStatus.Unknown)
        {
            throw new StoreAwayException("The store did not confirm the repair of the KMS's records");
        }
    }

    // An acceptance needs a commit while the store is still at the accepted head.
    private bool NeedsAcceptanceCommit(Acceptance accepted, SealedStore opened)
    {
        var isBackupOfCurrentEpoch = accepted.IsOfBackup && accepted.Head.Epoch >= reachedEpoch;
        return !isBackupOfCurrentEpoch && opened.Newest == (accepted.Head, accepted.HeadHash);
    }

    private void RequireNoEarlierRecords(string place)
    {
        if (File.Exists(_hadRecordsFile))
        {
            var paths = anchorCopy is null ? folder : $"{folder}, {anchorCopy}";
            throw new StoreException(
                $"its records are missing from {place}. Put them back, or restore a backup. To begin without keys, delete {paths} and {_hadRecordsFile}"
            );
        }
    }

    private void WriteHadRecordsFile()
    {
        try
        {
            if (!File.Exists(_hadRecordsFile))
            {
                Files.DurableFile.Replace(_hadRecordsFile, "{}"u8, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }
        }
        catch (IOException)
        {
            // A full disk must not keep the KMS from serving. The next start tries again.
        }
    }

    // Deletes the damaged records. If deployment records are lost or older, it also sets the stage WentBack.
    // The machines then repair the store from their newer copies, so that a deleted access key can't work again.
    private static void ContinueWithout(ChangeSet set, IReadOnlyList<string> damaged, bool isOlder)
    {
        var hasLostRecords = damaged.Any(DeploymentHead.Covers);
        if (set.Deployment().Head is { } head && (isOlder || hasLostRecords))
        {
            // Lowering the revision makes a machine's complete copy count as newer.
            var revision = hasLostRecords ? head.Revision - 1 : head.Revision;
            set.Put(DeploymentHead.New(Math.Max(0, revision), DeploymentStage.WentBack), []);
        }

        foreach (var path in damaged)
        {
            set.Delete(path);
        }
    }

    // Marks all secrets as read, because a rollback may have lost that mark. One commit per secret limits the size.
    // The revision is not raised, so that a machine's newer copy of the records still counts as newer.
    private static async Task AssumeSecretsReadAsync(SealedStore store, KmsState state, CancellationToken cancel)
    {
        var unread = state.Deployment.Records.All(VaultSecret.Kind).Count(secret => secret.IsUnread);
        for (var commits = 0; commits < unread; commits++)
        {
            await CommitAsync(store, state, AssumeNextRead, cancel);
        }

        static void AssumeNextRead(ChangeSet set)
        {
            var stored = set.Deployment();
            var writes = stored.Records.WritesTo(VaultSecret.AssumeRead(stored.Records));
            if (stored.Head is { } head && writes is [var next, ..])
            {
                set.Put(DeploymentHead.New(head.Revision, head.Stage), [next]);
            }
        }
    }

    private async Task RestartWaitingPeriodsAsync(SealedStore store, KmsState state, CancellationToken cancel)
    {
        KeyName[] toDelete = [.. state.Keys.Where(key => key.Record.Deletion is not null).Select(key => key.Record.Name)];
        await Task.WhenAll(toDelete.Select(key => CommitAsync(store, state, set => RestartWaitingPeriod(set, key), cancel)));
        var destroyed = state.Kmip.Objects.Where(stored => stored.Deletion is not null).ToArray();
        foreach (var batch in destroyed.Chunk(StoreLimits.Operations))
        {
            await Task.WhenAll(batch.Select(item => CommitAsync(store, state, set => RestartWaitingPeriod(set, item.Id), cancel)));
        }
    }

    // A rollback may have lost the cancellation of this deletion, so the owner gets the full waiting period again.
    // The HSMs restart their own period only if the counter Decisions grows.
    private void RestartWaitingPeriod(ChangeSet set, KeyName name)
    {
        if (set.Key(name) is { Deletion: not null, DeletionWait: { } days, IsBeingCreated: false } key)
        {
            set.Put(key with { Deletion = time.GetUtcNow().AddDays(days), Decisions = key.Decisions + 1 });
        }
    }

    private void RestartWaitingPeriod(ChangeSet set, string id)
    {
        if (set.KmipObject(id) is { Deletion: not null } destroyed)
        {
            set.Put(destroyed with { Deletion = time.GetUtcNow() + KmipObject.WaitingPeriod });
        }
    }

    // The anchor is opened first, so that its failure leaves no open database for the garbage collector to close.
    private async Task<SealedStore> OpenVerifiedAsync(KmsState state, Acceptance? older, CancellationToken cancel)
    {
        var damage = _damaged.ReadAccepted(keys);
        var anchor = OpenAnchor(older);
        IStore store;
        try
        {
            var isTemporaryAnchor = anchor.Position.Sequence == ulong.MaxValue; // It stands in for an unusable one.
            if (anchorCopy is not null && !isTemporaryAnchor && OpenOrCreateAnchorCopy(anchorCopy) is { } copy)
            {
                anchor.MirrorTo(copy);
            }

            // This server may have missed a rotation. Refuse the earlier key, with which a withdrawn server
            // can forge records.
            if (anchor.Position.Epoch < reachedEpoch && anchor.Position != older?.Head)
            {
                anchor.RequireEpoch(reachedEpoch);
            }

            store = shared is null
                ? await SqliteStore.OpenAsync(DatabaseIn(folder), new SqliteStoreOptions(), cancel)
                : await shared.Kind.OpenAsync(shared.Location, cancel);
        }
        catch
        {
            anchor.Dispose();
            throw;
        }

        try
        {
            var accepted = older is null ? damage : older with { Damaged = damage?.Damaged ?? "" };
            WitnessedHead[] required = older is null ? [.. _fork.Missing.Where(head => !head.IsOwn), .. Witnessed] : [];
            return await SealedStore.OpenAsync(store, keys, anchor, state, cancel, accepted, required);
        }
        catch (DamagedRecordsException failure)
        {
            _damaged.SaveFound(failure.Acceptable!.Damaged);
            throw;
        }
        catch (RollbackException rollback) when (rollback.Acceptable is { } asked)
        {
            _fork.SaveMissing(rollback.Missing);
            _older.SaveFound(asked);
            throw new StoreException(ExplainRollback(rollback.Missing, asked), rollback);
        }
    }

    // Explains a rollback. It omits the advice `store accept` if a machine or a backup may have newer records.
    private string ExplainRollback(IReadOnlyList<WitnessedHead> missing, Acceptance asked)
    {
        const string SeeStatus = "For the next step, run: strongroom status";
        if (!missing[0].IsOwn)
        {
            return $"its records lack the commit at sequence {asked.Anchor.Sequence}, which {missing[0].Witness} has. {SeeStatus}";
        }

        var mayBeElsewhere = missing.Count > 1 || (shared is not null && missing[0].Head.IsRealCommit);
        return $"{OlderRecords.Describe(asked)}. {(mayBeElsewhere ? SeeStatus : "Put the newest records back, or run: strongroom store accept")}";
    }

    // Opens the anchor, the file that detects a rollback of the records. An unusable anchor is replaced only
    // after admins have accepted the records, as after a restore.
    private Anchor OpenAnchor(Acceptance? accepted)
    {
        var path = AnchorIn(folder);
        var draft = path + ".new";
        File.Delete(draft);
        try
        {
            var anchor = Anchor.Open(path, anchorKey, keys.Cluster, Server);
            if (accepted is null || accepted.Anchor != anchor.Position || anchor.Position.Epoch <= keys.CurrentEpoch)
            {
                return anchor;
            }

            // The accepted rollback has also restored an earlier metadata key. No commit could advance this anchor.
            anchor.Dispose();
        }
        catch (StoreDamagedException)
        {
            if (accepted is not { IsOfBackup: true })
            {
                return Anchor.CreateForBackup(draft, anchorKey, keys.Cluster, Server, ulong.MaxValue);
            }
        }

        if (anchorCopy is not null)
        {
            File.Delete(anchorCopy);
            Files.DiskSync.DirectoryOf(anchorCopy);
        }

        Anchor.CreateAt(draft, anchorKey, keys.Cluster, Server, accepted.Head, accepted.HeadHash).Dispose();
        File.Move(draft, path, overwrite: true);
        Files.DiskSync.DirectoryOf(path);
        return Anchor.Open(path, anchorKey, keys.Cluster, Server);
    }

    private Anchor? OpenOrCreateAnchorCopy(string path)
    {
        try
        {
            return Anchor.Open(path, anchorKey, keys.Cluster, Server);
        }
        catch (StoreDamagedException)
        {
            // The copy is missing after an upgrade or a restore, incomplete after a crash, or from another KMS.
            File.Delete(path);
        }

        try
        {
            return Anchor.Create(path, anchorKey, keys.Cluster, Server);
        }
        catch (Exception failed) when (failed.GetBaseException() is IOException cause && Files.DiskRoom.IsMissing(cause))
        {
            // A full disk must not keep the KMS from serving. The next start tries again.
            return null;
        }
    }

    private async Task CreateSharedAsync(SharedRecords place, CancellationToken cancel)
    {
        if (!await place.Kind.ExistsAsync(place.Location, cancel))
        {
            RequireNoEarlierRecords("the cluster's store");
            await place.Kind.CreateAsync(place.Location, cancel);
            await using var empty = await place.Kind.OpenAsync(place.Location, cancel);
            try
            {
                await SealedStore.CreateAsync(empty, keys, cancel);
            }
            catch (StoreException) when (!cancel.IsCancellationRequested)
            {
                // Another server was faster. If the cause is a different one, the next step reports it.
            }
        }

        Files.PrivateFiles.CreateDirectory(folder);
        if (!File.Exists(AnchorIn(folder)))
        {
            CreateAnchor(AnchorIn(folder), anchorKey, keys.Cluster);
        }
    }

    // The folder gets its final name only when everything in it is durable.
    private async Task CreateOwnAsync(CancellationToken cancel)
    {
        if (!File.Exists(DatabaseIn(folder)))
        {
            RequireNoEarlierRecords(DatabaseIn(folder));
        }

        if (Directory.Exists(folder))
        {
            return;
        }

        var draft = folder + ".new";
        if (Directory.Exists(draft))
        {
            Directory.Delete(draft, recursive: true);
        }

        Files.PrivateFiles.CreateDirectory(draft);
        SqliteStore.Create(DatabaseIn(draft));
        await using (var store = await SqliteStore.OpenAsync(DatabaseIn(draft), new SqliteStoreOptions(), cancel))
        {
            await SealedStore.CreateAsync(store, keys, cancel);
        }

        CreateAnchor(AnchorIn(draft), anchorKey, keys.Cluster);
        Files.DiskSync.Directory(draft);
        Directory.Move(draft, folder);
        Files.DiskSync.DirectoryOf(folder);
    }
}
