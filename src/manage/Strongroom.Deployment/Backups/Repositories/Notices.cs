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

    /// <summary>
    /// The ending of the notice for an extra backup that newer ones replace, and whose deletion the repository has
    /// refused. Nobody can cancel that.
    /// </summary>
    public const string Replaced = ".replaced";

    public static readonly string[] Endings = [ExpiryRequest.Ending, Replaced, Deleting];

    /// <param name="files">From <see cref="Transfers.ListByNameAsync"/>.</param>
    public static bool HasNotice(this IReadOnlyDictionary<string, StoredFile> files, string name) => files.GetValueOrDefault(name) is { Bytes: 0 };

    /// <summary>Returns the notice's name for a successor, and any other name unchanged. A successor never replaces a backup or a manifest.</summary>
    public static string OriginalOf(string name) => name.Split('~') is [var notice, _] && Endings.Contains(Path.GetExtension(notice)) ? notice : name;

    /// <summary>Returns a listing in which each notice has the size and date of its newest file. If the dates are equal, a withdrawal counts.</summary>
    public static IReadOnlyList<StoredFile> Resolve(IEnumerable<StoredFile> files)
    {
        var byIsNotice = files.ToLookup(file => Endings.Contains(Path.GetExtension(OriginalOf(file.Name))) && file.Version is null);
        var byNotice = byIsNotice[true].GroupBy(file => OriginalOf(file.Name));
        var newest = byNotice.Select(group => group.MaxBy(file => (file.Written, file.Bytes))! with { Name = group.Key });
        return [.. byIsNotice[false], .. newest];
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
            // The listing still has the notice.
        }

        if ((await repository.ListByNameAsync(cancel)).HasNotice(name))
        {
            await WriteAsync(repository, name, "withdrawn\n"u8.ToArray(), cancel);
        }
    }

    private static async Task WriteAsync(IBackupRepository repository, string name, byte[] content, CancellationToken cancel)
    {
        try
        {
            using var stream = new MemoryStream(content);
            await repository.PutAsync(name, stream, cancel);
        }
        catch (OverwriteRefusedException)
        {
            await repository.UploadAsync($"{name}~{ResourceName.Draw()}", content, cancel);
            return;
        }

        if (!(await repository.ReadSmallAsync(name, null, cancel)).AsSpan().SequenceEqual(content))
        {
            throw new IOException($"The copy of {name} was damaged when it was read back.");
        }
    }
}
