using System.Globalization;
using System.Runtime.InteropServices;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>
/// Chooses and fetches the newest whole backup of a repository. The manifests only give the order. The HSM compares
/// each manifest with the opened backup before it restores anything, so a manifest can't claim too much. It can claim
/// too little: the repository's dates reveal that.
/// </summary>
/// <param name="keyFile">The file with the region key. Null if none was given.</param>
public sealed class RepositoryRestore(
    Layout layout,
    RegionRecord settings,
    string? keyFile,
    RestoreOptions options,
    IProgress<ProgressReport> progress,
    TimeProvider time
)
{
    private static readonly PosixSignal[] Signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP, PosixSignal.SIGQUIT];

    // Several machines upload at the same time, and a change of the repository copies in any order.
    private static readonly TimeSpan MaxUploadDelay = TimeSpan.FromHours(1);

    private readonly DownloadFolder _folder = DownloadFolder.OfRestore(layout);

    /// <summary>Restores a backup's file with these options, and returns the parts that are missing.</summary>
    public delegate Task<IReadOnlyList<RefusalException>> Restore(string path, BackupFile backup, RestoreOptions options);

    /// <summary>The cluster to restore. Null: the only one in the repository.</summary>
    public string? Cluster { get; init; }

    /// <summary>The folder of the identity CAs that a dry run compares with the backup's. Null: none.</summary>
    public string? PlannedCeremony { get; init; }

    /// <summary>Asks whether to continue although the newest backups may be in another repository.</summary>
    public Func<bool> ConfirmMoved { get; init; } = () => true;

    /// <summary>The id of the backup to restore. Null: the newest that is whole.</summary>
    public string? Backup { get; set; }

    /// <inheritdoc cref="RestoreOptions.IsDoubtful"/>
    public bool IsDoubtful { get; private set; }

    /// <summary>Returns the plaintext root key that a killed restore has left behind; null if there is none.</summary>
    public static string? FindLeftRootKey(Layout layout) => DownloadFolder.OfRestore(layout).FindRootKey();

    /// <param name="restore">Null to show only the plan.</param>
    public async Task<IReadOnlyList<RefusalException>> RunAsync(Restore? restore, CancellationToken cancel)
    {
        // A signal such as Ctrl+C at a prompt skips the finally block, so a handler destroys the plaintext root key.
        var signals = restore is null ? [] : Signals;
        var handlers = Array.ConvertAll(signals, signal => PosixSignalRegistration.Create(signal, _ => _folder.ShredRootKey()));
        try
        {
            return await TryEachAsync(restore, cancel);
        }
        finally
        {
            if (restore is not null)
            {
                _folder.DeleteDownloads();
            }

            Array.ForEach(handlers, handler => handler.Dispose());
        }
    }

    private async Task<IReadOnlyList<RefusalException>> TryEachAsync(Restore? restore, CancellationToken cancel)
    {
        var key = keyFile is null ? null : new RegionKeyFile(keyFile).Read();
        var listed = await ListedBackup.ListAsync(settings, cancel);

        // If an interrupted run has accepted a backup, continue with it, even if newer ones were written since.
        var interrupted = new Journal(layout).Read().Where(entry => !entry.IsPaused && (Cluster is null || entry.Cluster == Cluster));
        var acceptedIds = interrupted.Select(entry => entry.Backup?.AcceptedId);
        Backup ??= acceptedIds.FirstOrDefault(id => listed.Any(backup => backup.Id == id));
        var candidates = ListCandidates(listed);
        var candidateClusters = candidates.Select(backup => backup.Entry?.Content);
        var ofSameClusters = listed.Where(backup => candidateClusters.Contains(backup.Entry?.Content));
        var hasMoved = await MoveNotice.WarnAsync(settings, ofSameClusters, progress, cancel);

        // A named backup is what the user wants, whether newer ones exist or not.
        if (hasMoved && restore is not null && Backup is null && !ConfirmMoved())
        {
            throw new RefusalException("Nothing was restored.", "Name the present repository with --repository.");
        }

        var needsKms = Backup is null && !options.WithoutKms && ListedBackup.AnyWholeHasKms(candidates);
        var skipped = Backup is null ? await _folder.ReadSkippedAsync(cancel) : [];
        var loadedId = FindLoadedBackupId(candidates);
        foreach (var backup in candidates.Where(candidate => loadedId is null || candidate.Id == loadedId))
        {
            try
            {
                RequireUsable(backup, needsKms, skipped);
                var thisAndOlder = candidates.SkipWhile(other => other != backup).ToArray();
                WarnOfGaps(backup, Array.FindAll(thisAndOlder, other => other.Fault is null));
                var arrivedLater = thisAndOlder.Where(other => other.Arrived - backup.Arrived > MaxUploadDelay);
                return await TryRestoreAsync(backup, arrivedLater.MaxBy(other => other.Arrived), key, restore, cancel);
            }
            catch (UnusableBackupException unusable)
            {
                progress.Warning($"Skipped {backup.Id}: {unusable.Message.TrimEnd('.')}.");
            }
        }

        var named = Backup is null ? "" : $" {Backup}";
        var ofCluster = Cluster is null ? "" : $" of {Cluster}";
        var sought = candidates is [] ? $"no backup{named}{ofCluster}" : "no such backup that is whole";
        throw new RefusalException(
            $"{settings.Store} has {sought}.",
            "`strongroom backup list` shows its backups. It takes the same options for the repository."
        );
    }

    // Returns the id of the backup that an earlier run has loaded. A repeated drill must keep it, even if newer ones
    // exist. Don't store the id in Backup: a backup named there is not checked against the position that it claims.
    private string? FindLoadedBackupId(ListedBackup[] candidates) =>
        new Journal(layout)
            .Read()
            .Where(entry => ClusterRestore.HasLoaded(layout, entry.Cluster))
            .Select(entry => entry.Backup?.Id)
            .FirstOrDefault(id => candidates.Any(backup => backup.Id == id));

    private bool IsAlreadyRestored(ListedBackup backup) => !ClusterRestore.HasBegun(layout) && ClusterRestore.HasLoaded(layout, backup.Entry?.Content);

    private void WarnOfGaps(ListedBackup chosen, ListedBackup[] older)
    {
        if (chosen.Entry is not { } entry)
        {
            return;
        }

        if (Array.Find(older, other => BackupOrder.HasCommitsMissingFrom(other.Entry!, entry)) is { } overlapping)
        {
            progress.Warning(
                $"{overlapping.Id} has commits that {chosen.Id} lacks. If a key or user is missing afterwards, look for it there: docs/operate/repair.md."
            );
        }

        if (entry.Position is { UnusableKeys: > 0 } position)
        {
            var better = Array.Find(older, other => other.Entry!.HasKms == entry.HasKms && entry.HasMoreUnusableKeysThan(other.Entry));
            var advice = better is null ? "" : $" They may work in an older backup. To restore it, use an empty --dir, and add --backup {better.Id}.";
            progress.Warning($"The HSM could not decrypt {position.UnusableKeys} of the keys in {chosen.Id}.{advice}");
        }
    }

    private void RequireUsable(ListedBackup backup, bool needsKms, string[] skipped)
    {
        // A backup that the operator has named is tried despite a fault, as long as it has a file.
        var isNamedAndPresent = Backup is not null && backup.Files is not [];
        if (backup.Fault is { } fault && !isNamedAndPresent)
        {
            throw new UnusableBackupException(fault);
        }

        if (skipped.Contains(backup.Id))
        {
            throw new UnusableBackupException("an earlier run has found that it is damaged, or older than its card says");
        }

        if (needsKms && backup.Entry!.HasKms == false)
        {
            throw new UnusableBackupException($"it lacks the KMS. To restore it anyway, add --backup {backup.Id}");
        }
    }

    // Returns the backups to try, in order: only the named one, or else all backups of the cluster.
    private ListedBackup[] ListCandidates(ListedBackup[] all)
    {
        if (Backup is null)
        {
            return ListedBackup.InOrderOfRestore(all, Cluster, settings.Store);
        }

        var named = Array.FindAll(all, backup => backup.Id == Backup);
        var relevant = named is [] ? all : named; // If the named backup is listed, unread other backups don't matter.
        ListedBackup.RequireComplete(relevant, settings.Store);
        return Array.FindAll(named, backup => Cluster is null || backup.Entry is null || backup.Entry.Content == Cluster);
    }

    // `later` is another backup that claims to be older, but was uploaded after this one. Usually it is null.
    private async Task<IReadOnlyList<RefusalException>> TryRestoreAsync(
        ListedBackup backup,
        ListedBackup? later,
        string? regionKey,
        Restore? restore,
        CancellationToken cancel
    )
    {
        var path = _folder.FileOf(backup.Id);
        await FetchAsync(backup, restore is null ? null : path, cancel);
        var usesManifestKey = options.RootKey is null && backup.Manifest?.RootKey is not null;
        var rootKey = usesManifestKey && regionKey is not null ? OpenRootKey(backup, regionKey) : null;
        using var clearedKey = new ClearedBytes(rootKey);

        // Show no plan if the cluster is already restored here, because the restore will then refuse.
        if (restore is null || !IsAlreadyRestored(backup))
        {
            ShowPlan(backup);
        }

        IsDoubtful = later is not null;
        if (later is not null)
        {
            progress.Warning(
                $"{later.Id} reached the repository later, but its card says that it is older. A clock was wrong, a trial has written to the repository, or a card was forged. "
                    + $"Compare the two with `strongroom backup list`. To restore that backup, use an empty --dir, and add --backup {later.Id}."
            );
        }

        if (restore is null)
        {
            if (PlannedCeremony is not null)
            {
                RestoreChecks.CompareIdentityCas(PlannedCeremony, backup.Manifest?.IdentityCa, progress);
            }

            return [];
        }

        var header = BackupFile.ReadOrNull(path) ?? throw new UnusableBackupException("it is not a backup that this version can read");
        var differsInKms = backup.Entry?.HasKms is { } hasKms && hasKms != header.HasKms;
        if (backup.Entry is { } entry && (header.Cluster != entry.Content || header.Hsm != entry.Hsm || differsInKms))
        {
            throw new UnusableBackupException("its first line contradicts its card");
        }

        try
        {
            var needsRootKey = options.RootKey is null && header.RootOfTrust == RootsOfTrust.InFile;
            var claimedPosition = Backup is null ? backup.Entry?.Position : null;
            var restoreOptions = options with
            {
                RootKey = needsRootKey ? WriteRootKey(backup, rootKey) : options.RootKey,
                AtLeast = claimedPosition ?? new BackupPosition(0, 0), // Not null: that means "not from a repository".
                Source = (settings, regionKey),
                IsDoubtful = IsDoubtful,
                IdentityCa = backup.Manifest?.IdentityCa,
                WhenLoaded = _folder.ShredRootKey,
            };
            return await restore(path, header, restoreOptions);
        }
        catch (UnusableBackupException)
        {
            await _folder.MarkUnusableAsync(backup.Id, cancel);
            throw;
        }
    }

    // Downloads the first version of the backup that has the right hash. If path is null, only checks the hash.
    // A repository failure ends the command. It does not skip the backup, because the backup may be intact.
    private async Task FetchAsync(ListedBackup backup, string? path, CancellationToken cancel)
    {
        try
        {
            using var repository = BackupRepositories.Open(settings);
            foreach (var version in backup.Files)
            {
                if (path is not null)
                {
                    _folder.Create();
                }

                var hash = path is null
                    ? await repository.HashAsync(version.Name, version.Version, Stream.Null, cancel)
                    : await repository.DownloadAsync(version.Name, version.Version, path, cancel);
                if (backup.Entry is null || backup.Entry.MatchesHash(hash))
                {
                    return;
                }
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw new RefusalException($"Cannot fetch {backup.Id} from {settings.Store}: {failed.Message}", "Correct that, and repeat the command.", failed);
        }

        if (path is not null)
        {
            BackupFile.Delete(path);
        }

        throw new UnusableBackupException("its content has changed");
    }

    private void ShowPlan(ListedBackup backup)
    {
        if (backup.Entry is not { } entry)
        {
            progress.Line($"The plan: restore {backup.Id}. It has no card, so only the restore itself can show that it is whole.");
            return;
        }

        var age = time.GetUtcNow() - entry.Created;
        var when = age switch
        {
            { TotalMinutes: < -1 } => "which is in the future, so a clock was wrong",
            { TotalMinutes: < 2 } => "just now",
            { TotalHours: < 2 } => $"{(int)age.TotalMinutes} minutes ago",
            { TotalDays: < 2 } => $"{(int)age.TotalHours} hours ago",
            _ => $"{(int)age.TotalDays} days ago",
        };
        var ofKms = entry.Position?.KmsSequence is { } sequence ? $", and sequence {sequence} of the KMS" : "";
        var state = entry.Position is { } position ? $" It has epoch {position.Epoch}, sequence {position.Sequence}{ofKms}." : "";
        var andKms = entry.HasKms == true && !options.WithoutKms ? " and its KMS" : "";
        progress.Line($"The plan: restore {entry.Content}{andKms} from {backup.Id} into {layout.Root}.");
        progress.Line(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{entry.Hsm} made it on {entry.Created.UtcDateTime:yyyy-MM-dd 'at' HH:mm} UTC, {when}.{state} Later changes are lost."
            )
        );
        progress.Line($"You need {backup.OpensWith}, the identity CAs of the ceremony, and the admins' passwords of that time.");
        if (backup.Manifest?.Shares is not null && options.HasExternalKey)
        {
            progress.Line($"You need no shares if {entry.Hsm} had the same external key, and that key works.");
        }

        if (backup.IsDeletionScheduled)
        {
            progress.Warning($"The deletion of {backup.Id} is scheduled. If nobody has asked for that, a machine may have been compromised.");
        }

        if (!options.WithoutRegionStore && !options.WithoutKms && !ClusterRestore.BeganAsDrill(layout, entry.Content))
        {
            progress.Line(
                "The restored cluster will write its backups to the repository that it used at that time, unless this one has replaced it. For a drill, add --drill."
            );
        }
    }

    private string WriteRootKey(ListedBackup backup, byte[]? rootKey)
    {
        if (rootKey is null)
        {
            var remedy = backup.Manifest?.RootKey is null
                ? "Give a copy of its HSM's root.key with --root-key, or choose another backup with --backup."
                : "Give the region key with --region-key.";
            throw new RefusalException($"The root of trust of {backup.Id} is a file.", remedy);
        }

        return _folder.WriteRootKey(rootKey);
    }

    private byte[]? OpenRootKey(ListedBackup backup, string key)
    {
        try
        {
            return backup.Manifest!.OpenRootKey(Convert.FromHexString(key));
        }
        catch (IOException) when (backup.Manifest!.RegionKeyId == BackupManifest.KeyIdOf(Convert.FromHexString(key)))
        {
            throw new UnusableBackupException("its card was changed"); // The region key is the right one.
        }
        catch (IOException failed)
        {
            throw new RefusalException(
                $"{keyFile} does not open {backup.Id}: {failed.Message}.",
                "Give the key of this backup with --region-key, or choose another backup with --backup.",
                failed
            );
        }
    }
}
