using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>
/// An empty file beside a backup announces its deletion to everybody who uses the repository. Credentials that can't delete withdraw such a notice by giving it
/// content. If the repository can't overwrite either, the new state goes into a successor, NOTICE~RANDOM. The newest of
/// these files counts, by the repository's clock.
/// </summary>
internal static class Notices
{
    /// <summary>The ending of the notice for a backup that is PENDING_DELETION, or whose deletion the repository has refused.</summary>
    public const string Deleting = ".deleting";

    /// <summary>The ending for a replaced extra backup whose deletion was refused. Nobody can cancel it.</summary>
    public const string Replaced = ".replaced";

    public static readonly string[] Endings = [ExpiryRequest.Ending, Replaced, Deleting];

    /// <summary>Whether <see cref="Transfers.ListByNameAsync"/> shows an active notice: an empty file.</summary>
    public static bool HasNotice(this IReadOnlyDictionary<string, StoredFile> files, string name) => files.GetValueOrDefault(name) is { Bytes: 0 };

    /// <summary>Maps NOTICE~RANDOM to NOTICE. Other names are not mapped, so no file can pose as a backup.</summary>
    public static string OriginalNameOf(string name) => name.Split('~') is [var notice, _] && Endings.Contains(Path.GetExtension(notice)) ? notice : name;

    /// <summary>Keeps only the newest file of each notice, and all other files.</summary>
    /// <remarks>A notice is an empty file. A file with content withdraws it, and wins on equal dates.</remarks>
    public static IReadOnlyList<StoredFile> KeepNewestNotices(IEnumerable<StoredFile> files)
    {
        static bool IsCurrentNotice(StoredFile file) => Endings.Contains(Path.GetExtension(OriginalNameOf(file.Name))) && file.Version is null;
        StoredFile[] all = [.. files];
        var otherFiles = all.Where(file => !IsCurrentNotice(file));
        var byNotice = all.Where(IsCurrentNotice).GroupBy(file => OriginalNameOf(file.Name));
        var newest = byNotice.Select(group => group.MaxBy(file => (file.Written, file.Bytes))! with { Name = group.Key });
        return [.. otherFiles, .. newest];
    }

    public static Task AnnounceAsync(this IBackupRepository repository, string name, CancellationToken cancel) => WriteAsync(repository, name, [], cancel);

    public static async Task WithdrawAsync(this IBackupRepository repository, string name, CancellationToken cancel)
    {
        try
        {
            await repository.DeleteAsync(name, cancel);
        }
        catch (DeletionRefusedException)
        {
            // The notice is then withdrawn below, by giving it content.
        }

        if ((await repository.ListByNameAsync(cancel)).HasNotice(name))
        {
            await WriteAsync(repository, name, "withdrawn\n"u8.ToArray(), cancel);
        }
    }

    // Writes a notice and reads it back. If the repository can't overwrite it, writes a successor NOTICE~RANDOM instead.
    private static async Task WriteAsync(IBackupRepository repository, string name, byte[] content, CancellationToken cancel)
    {
        try
        {
            using var stream = new MemoryStream(content);
            await repository.PutAsync(name, stream, cancel);
        }
        catch (OverwriteRefusedException)
        {
            await repository.UploadAsync($"{name}~{ResourceName.Generate()}", content, cancel);
            return;
        }

        var readBack = await repository.ReadSmallAsync(name, version: null, cancel);
        if (!readBack.AsSpan().SequenceEqual(content))
        {
            throw new IOException($"The copy of {name} was damaged when it was read back.");
        }
    }
}
