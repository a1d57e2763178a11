using Strongroom.Deployment.Backups.Repositories;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>A repository in a folder, for example on a disk that other machines have mounted too.</summary>
internal sealed class FolderRepository(string folder, bool isMarked = false) : IBackupRepository
{
    private const string MarkName = ".strongroom-store";

    private const string JobMarkerPrefix = ".strongroom-job-";

    private const string DraftEnding = ".storing";

    // No upload lasts this long, so an older draft is from a process that was killed.
    private static readonly TimeSpan MaxDraftAge = TimeSpan.FromDays(2);

    public static bool Exists(RegionRecord repository) => Directory.Exists(repository.Store);

    public static void Mark(string folder)
    {
        Directory.CreateDirectory(Path.Combine(folder, MarkName));
        DiskSync.Directory(folder);
    }

    /// <summary>Creates a marker folder that other machines can look for, and deletes the earlier markers.</summary>
    public void WriteJobMarker(string id)
    {
        if (!Directory.Exists(folder) || HasJobMarker(id))
        {
            return;
        }

        Array.ForEach(Directory.GetDirectories(folder, JobMarkerPrefix + "*"), Directory.Delete);
        Directory.CreateDirectory(Path.Combine(folder, JobMarkerPrefix + id));
        DiskSync.Directory(folder);
    }

    public bool HasJobMarker(string id) => Directory.Exists(Path.Combine(folder, JobMarkerPrefix + id));

    /// <summary>Creates a folder in the repository, with its parents. They get the repository's mode, so that the same machines can use them.</summary>
    public void CreateFolders(params string[] names)
    {
        var path = RequireMounted();
        foreach (var name in names)
        {
            path = Path.Combine(path, name);
            if (!Directory.Exists(path))
            {
                var mode = File.GetUnixFileMode(folder);
                Directory.CreateDirectory(path);
                TrySetMode(() => File.SetUnixFileMode(path, mode & ~UnixFileMode.SetGroup));
                DiskSync.DirectoryOf(path);
            }
        }
    }

    public Task<IReadOnlyList<StoredFile>> ListAsync(bool withVersions, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<StoredFile>>([
            .. from file in new DirectoryInfo(RequireMounted()).EnumerateFiles()
            where !file.Name.EndsWith(DraftEnding, StringComparison.Ordinal) && file.Exists
            select new StoredFile(file.Name, file.Length, file.LastWriteTimeUtc),
        ]);

    public async Task PutAsync(string name, Stream content, CancellationToken cancel)
    {
        // The draft's name is random, because another machine may write the same file at the same time.
        var draft = Path.Combine(RequireMounted(), $"{name}.{ResourceName.Generate()}{DraftEnding}");
        try
        {
            await using (var file = PrivateFile.Create(draft, FileMode.CreateNew))
            {
                LetGroupRead(file);
                await content.CopyToAsync(file, cancel);
                await file.FlushAsync(cancel);
                DiskSync.File(file.SafeFileHandle, draft);
            }

            DurableFile.Rename(draft, Path.Combine(folder, name));
        }
        catch when (File.Exists(draft))
        {
            File.Delete(draft);
            throw;
        }

        var drafts = Directory.GetFiles(folder, "*" + DraftEnding);
        foreach (var oldDraft in drafts.Where(file => DateTime.UtcNow - File.GetLastWriteTimeUtc(file) > MaxDraftAge))
        {
            File.Delete(oldDraft);
        }
    }

    public async Task GetAsync(string name, string? version, Stream target, CancellationToken cancel)
    {
        await using var file = File.OpenRead(Path.Combine(folder, name));
        await file.CopyToAsync(target, cancel);
    }

    public Task DeleteAsync(string name, CancellationToken cancel)
    {
        try
        {
            File.Delete(Path.Combine(RequireMounted(), name));
        }
        catch (UnauthorizedAccessException refusal)
        {
            throw new DeletionRefusedException(refusal.Message, refusal);
        }

        DiskSync.Directory(folder);
        return Task.CompletedTask;
    }

    public void Dispose() { }

    // Returns the folder. Throws if it looks like an empty mount point, so that nothing is written to the local disk.
    private string RequireMounted()
    {
        if (isMarked && !Directory.Exists(Path.Combine(folder, MarkName)) && !Directory.EnumerateFiles(folder, "backup-*.json").Any())
        {
            throw new IOException($"{folder} has no backups, and lacks the mark {MarkName}. So the repository is not mounted there, or was emptied.");
        }

        return folder;
    }

    // Machines with different user ids share a folder through its group. The mode is set explicitly, because the service's umask removes the group's rights.
    private void LetGroupRead(FileStream file) =>
        TrySetMode(() =>
        {
            if (File.GetUnixFileMode(folder).HasFlag(UnixFileMode.GroupWrite))
            {
                File.SetUnixFileMode(file.SafeFileHandle, PrivateFile.OwnerOnly | UnixFileMode.GroupRead);
            }
        });

    private static void TrySetMode(Action setMode)
    {
        try
        {
            setMode();
        }
        catch (UnauthorizedAccessException)
        {
            // Some network file systems have fixed modes.
        }
    }
}
