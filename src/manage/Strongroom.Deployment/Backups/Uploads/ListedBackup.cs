using System.Globalization;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>A backup in a repository, as one of its manifests describes it. Nothing in it is verified.</summary>
public sealed class ListedBackup
{
    internal ListedBackup(string id, BackupManifest? manifest, StoredFile[] files, string? fault)
    {
        Id = id;
        Manifest = manifest;
        Files = files;
        Fault = fault;
    }

    public string Id { get; }

    /// <summary>Null if the backup has no manifest that can be read.</summary>
    public BackupEntry? Entry => Manifest?.Backup;

    /// <summary>Why it can't be restored, as far as the listing shows that; null if it seems to be whole.</summary>
    public string? Fault { get; }

    /// <summary>Whether the repository failed when its manifest was read. It may then be the newest whole backup of any cluster.</summary>
    public bool IsUnread { get; private init; }

    public bool IsDeletionScheduled { get; private init; }

    /// <summary>The secret that a person must provide to open it.</summary>
    public string OpensWith =>
        Manifest switch
        {
            null => "",
            { RootKey: not null } => $"the region key{(Manifest.RegionKeyId is { } id ? $" {id}" : "")}",
            { RootOfTrust: "file" } => $"the root.key of {Entry!.Hsm}",
            { Shares: { } shares } => string.Create(CultureInfo.InvariantCulture, $"{shares.Threshold} shares of set {shares.Set}"),
            { RootOfTrust: "passphrase" } => $"the passphrase of {Entry!.Hsm}",
            _ => $"the passphrase or shares of {Entry!.Hsm}",
        };

    internal BackupManifest? Manifest { get; }

    /// <summary>When its file reached the repository, by the repository's clock.</summary>
    internal DateTimeOffset? Arrived => Files.FirstOrDefault()?.Written;

    /// <summary>The versions of its file that have the right size, the oldest first.</summary>
    internal StoredFile[] Files { get; }

    /// <summary>Returns the backups of a repository, by cluster and then in the <see cref="BackupOrder"/>.</summary>
    /// <exception cref="RefusalException">The repository can't be read.</exception>
    public static async Task<ListedBackup[]> ListAsync(RegionRecord settings, CancellationToken cancel)
    {
        try
        {
            using var repository = BackupRepositories.Open(settings);
            return await ListAsync(repository, await repository.ListAsync(withVersions: true, cancel), cancel);
        }
        catch (IOException failed)
        {
            throw new RefusalException($"The backup repository can't be read: {failed.Message}", inner: failed);
        }
    }

    /// <summary>Refuses a listing that is empty (often a mistyped prefix), or that has an unread backup.</summary>
    public static void RequireComplete(IReadOnlyCollection<ListedBackup> listed, string repository)
    {
        if (listed.Count == 0)
        {
            throw new RefusalException($"{repository} has no backups.", "Check its name, and that it is mounted if it is a folder.");
        }

        if (listed.FirstOrDefault(backup => backup.IsUnread) is { } unread)
        {
            throw new RefusalException($"{unread.Id} may be the newest backup, but {unread.Fault}", "Repeat the command when the repository works.");
        }
    }

    /// <summary>Returns the backups that a restore tries, the newest first.</summary>
    /// <remarks>Backups without a manifest come first, because they may be the newest.</remarks>
    /// <param name="cluster">Can be null if the repository has backups of only one cluster.</param>
    internal static ListedBackup[] InOrderOfRestore(ListedBackup[] listed, string? cluster, string repository)
    {
        RequireComplete(listed, repository);
        string[] clusters = [.. listed.Select(backup => backup.Entry?.Content).OfType<string>().Distinct()];
        if (cluster is null && clusters.Length > 1)
        {
            throw new RefusalException($"{repository} has backups of several clusters: {string.Join(", ", clusters)}.", "Choose one with --cluster.");
        }

        return
        [
            .. listed.Where(backup => backup.Entry is null),
            .. listed.Where(backup => backup.Entry is { } entry && entry.Content == (cluster ?? clusters[0])),
        ];
    }

    internal static async Task<ListedBackup[]> ListAsync(IBackupRepository repository, IReadOnlyList<StoredFile> files, CancellationToken cancel)
    {
        const int ParallelReads = 8;
        var oldestFirst = Notices.KeepNewestNotices(files).OrderBy(file => file.Written).ThenBy(file => file.Version is null);
        var versions = oldestFirst.ToLookup(file => file.Name);
        var listed = new List<ListedBackup>();
        var idsWithFile = RegionUpload.IdsIn(files, RegionUpload.Ending);
        var idsWithManifest = RegionUpload.IdsIn(files, BackupManifest.Ending);
        foreach (var batch in idsWithFile.Union(idsWithManifest).Chunk(ParallelReads))
        {
            listed.AddRange(await Task.WhenAll(batch.Select(id => ReadAsync(repository, id, versions, cancel))));
        }

        var byCluster = listed.Where(backup => backup.Entry is not null).GroupBy(backup => backup.Entry!.Content);
        var clusters = byCluster.OrderBy(cluster => cluster.Key, StringComparer.Ordinal);
        var sorted = clusters.SelectMany(cluster => BackupOrder.NewestFirst(cluster, backup => backup.Entry!));
        return [.. sorted, .. listed.Where(backup => backup.Entry is null)];
    }

    /// <summary>Whether any intact backup has the KMS. If so, a restore skips the backups without the KMS.</summary>
    internal static bool AnyWholeHasKms(ListedBackup[] candidates) => candidates.Any(backup => backup is { Fault: null, Entry.HasKms: true });

    // Describes a backup by its oldest valid manifest, because an attacker can add versions but can't remove them.
    private static async Task<ListedBackup> ReadAsync(IBackupRepository repository, string id, ILookup<string, StoredFile> versions, CancellationToken cancel)
    {
        var files = versions[id + RegionUpload.Ending].ToArray();
        const int MaxVersionsTried = 4;
        var fault = "it has no card";
        foreach (var version in versions[id + BackupManifest.Ending].Take(MaxVersionsTried))
        {
            try
            {
                var manifest = BackupManifest.Parse(await repository.ReadSmallAsync(version.Name, version.Version, cancel), id);
                var filesOfRightSize = Array.FindAll(files, file => manifest.Backup.Bytes == 0 || file.Bytes == manifest.Backup.Bytes);
                var whyNoneFits = files is [] ? "its file is missing" : "its size has changed";
                return new(id, manifest, filesOfRightSize, filesOfRightSize is [] ? whyNoneFits : null)
                {
                    IsDeletionScheduled = versions[id + Notices.Deleting].Any(notice => notice is { Version: null, Bytes: 0 }),
                };
            }
            catch (DamagedManifestException damaged)
            {
                fault = damaged.Message;
            }
            catch (IOException failed)
            {
                return new(id, manifest: null, files, $"the repository did not return its card: {failed.Message}") { IsUnread = true };
            }
        }

        return new(id, manifest: null, files, fault);
    }
}
