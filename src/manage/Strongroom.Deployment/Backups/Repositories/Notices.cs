namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>
/// An empty file beside a backup announces its deletion to everybody who uses the store. Credentials that can't delete withdraw such a notice by giving it
/// content.
/// </summary>
internal static class Notices
{
    /// <summary>The ending of the notice for a backup that is PENDING_DELETION, or whose deletion the store has refused.</summary>
    public const string Deleting = ".deleting";

    /// <summary>The ending of the notice for an extra backup that newer ones replace, and whose deletion the store has refused. Nobody can cancel that.</summary>
    public const string Replaced = ".replaced";

    public static bool HasNotice(this IReadOnlyDictionary<string, StoredFile> files, string name) => files.GetValueOrDefault(name) is { Bytes: 0 };

    public static Task AnnounceAsync(this IRegionStore store, string name, CancellationToken cancel) => store.UploadAsync(name, [], cancel);

    public static async Task WithdrawAsync(this IRegionStore store, string name, CancellationToken cancel)
    {
        try
        {
            await store.DeleteAsync(name, cancel);
        }
        catch (DeletionRefusedException)
        {
            await store.UploadAsync(name, "withdrawn\n"u8.ToArray(), cancel);
        }
    }
}
