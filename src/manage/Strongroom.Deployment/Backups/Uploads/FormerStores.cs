using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Strongroom.Deployment.Backups.Records;
using Strongroom.Deployment.Backups.Repositories;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>
/// The stores that a region had before its present one. A change of the store copies this machine's backups, and deletes nothing. Each original is deleted
/// when its backup expires. DIR has a file former-….json for a store until the copies are made, and then a file copied-….json until it has no originals.
/// </summary>
internal sealed class FormerStores(Layout layout, string region)
{
    private const string Uncopied = "former-",
        Copied = "copied-",
        Download = ".copying";

    // A store that is switched off would hold up each round.
    private static readonly TimeSpan RetryAfter = TimeSpan.FromHours(1);

    private readonly string _folder = Path.Combine(layout.Regions, region);
    private readonly RegionFiles _regions = new(layout);

    /// <param name="Backups">The ids of the originals that are still there.</param>
    /// <param name="Failed">When the last deletion failed; null if it did not.</param>
    internal sealed record Originals(RegionRecord Store, string[] Backups, DateTimeOffset? Failed = null, string? Cause = null);

    /// <summary>Tests replace this to get a store that fails.</summary>
    public Func<RegionRecord, IRegionStore> Open { get; init; } = RegionFiles.Open;

    /// <summary>The files of the former stores from which backups must still be copied.</summary>
    public string[] Pending => Directory.GetFiles(_folder, Uncopied + "*.json");

    /// <summary>The former stores that still have originals, and the file that lists them.</summary>
    public IEnumerable<(string File, Originals Left)> WithOriginals =>
        Directory.GetFiles(_folder, Copied + "*.json").Select(file => (file, ReadOriginals(file)));

    public void Add(RegionRecord former) =>
        PrivateFile.Write(FileOf(Uncopied, former), JsonSerializer.Serialize(former, RegionJson.Default.RegionRecord) + "\n");

    /// <exception cref="RefusalException">Some backups were not copied.</exception>
    public async Task CopyToAsync(RegionRecord present, CancellationToken cancel)
    {
        // A killed copy leaves its download, which would keep deleted keys for ever.
        Array.ForEach(Directory.GetFiles(_folder, "*" + Download), File.Delete);
        string? failure = null;
        foreach (var file in Pending)
        {
            var former = RegionFiles.ReadFile(file)!;
            try
            {
                var (list, originals) = (FileOf(Copied, former), await CopyAsync(former, present, cancel));
                Write(list, new(former, [.. originals.Union(File.Exists(list) ? ReadOriginals(list).Backups : [])]));
                File.Delete(file);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                failure =
                    $"New backups go to {present.Store}, but older ones were not copied there from {former.Store}: {error.Message}\nRepair that. The servers keep trying. If {former.Store} is permanently lost, delete {file}.";
            }
        }

        if (failure is not null)
        {
            throw new RefusalException(failure);
        }
    }

    /// <summary>Deletes the originals of backups that no longer exist. <c>strongroom doctor</c> reports failures.</summary>
    /// <param name="exists">Whether the API lists a backup, or the present store has it.</param>
    public async Task ExpireAsync(Func<string, bool> exists, DateTimeOffset now, CancellationToken cancel)
    {
        foreach (var (file, left) in WithOriginals.Where(one => !((now - one.Left.Failed)?.Duration() < RetryAfter) && !one.Left.Backups.All(exists)))
        {
            var (kept, cause) = (left.Backups.ToList(), (string?)null);
            try
            {
                using var store = Open(left.Store);
                foreach (var backup in left.Backups.Where(backup => !exists(backup)))
                {
                    try
                    {
                        await RegionUpload.DeleteAsync(store, backup, cancel);
                        kept.Remove(backup);
                    }
                    catch (DeletionRefusedException refusal)
                    {
                        cause = refusal.Message;
                    }
                }
            }
            catch (IOException error)
            {
                cause = error.Message;
            }

            Write(file, new(left.Store, [.. kept], cause is null ? null : now, cause));
        }
    }

    private static Originals ReadOriginals(string file)
    {
        try
        {
            return SavedJson.Read(file, RegionJson.Default.Originals) is { Store.Store: not null, Backups: not null } left
                ? left
                : throw new JsonException("It is incomplete.");
        }
        catch (JsonException error)
        {
            throw new RefusalException($"{file} can't be read: {error.Message}", inner: error);
        }
    }

    private static void Write(string file, Originals left)
    {
        if (left.Backups is [])
        {
            File.Delete(file);
        }
        else
        {
            PrivateFile.Write(file, JsonSerializer.Serialize(left, RegionJson.Default.Originals) + "\n");
        }
    }

    // Returns the ids of the originals.
    private async Task<string[]> CopyAsync(RegionRecord former, RegionRecord present, CancellationToken cancel)
    {
        BackupEntry[] own =
        [
            .. ApiFile
                .ReadFrom(layout)
                .Backups.Where(backup =>
                    backup is { IsForeign: false, State: not BackupState.Creating } && _regions.StoreOf(backup) == region && !_regions.IsWaiting(backup)
                )
                .Reverse(),
        ];
        if (own.Length == 0 || (former.Store, former.S3Endpoint) == (present.Store, present.S3Endpoint))
        {
            return [];
        }

        using var to = Open(present);
        var arrived = await to.ListByNameAsync(cancel);
        if (former.Bucket is null && !Directory.Exists(former.Store) && own.All(backup => backup.IsDeleted || RegionUpload.IsListed(arrived, backup)))
        {
            return []; // The folder was renamed, or is mounted elsewhere now.
        }

        using var from = Open(former);
        var left = await from.ListByNameAsync(cancel);
        own = [.. own.Where(backup => left.ContainsKey(backup.Backup + RegionUpload.Ending))];

        foreach (var backup in own.Where(backup => !backup.IsDeleted))
        {
            // An earlier run may have made the copy. Two names can also lead to one place.
            if (!RegionUpload.IsListed(arrived, backup) || await ReadBack.FindDamageAsync(to, backup, _regions.ReadKey(region), cancel) is not null)
            {
                await CopyAsync(from, to, backup, cancel);
            }
        }

        return [.. own.Select(backup => backup.Backup)];
    }

    // A damaged original is left out, so that it does not hold up the others. The servers then report its backup as missing.
    private async Task CopyAsync(IRegionStore from, IRegionStore to, BackupEntry backup, CancellationToken cancel)
    {
        var copy = Path.Combine(_folder, backup.Backup + Download);
        try
        {
            if (await from.DownloadAsync(backup.Backup + RegionUpload.Ending, null, copy, cancel) is var hash && hash == (backup.Sha256 ?? hash))
            {
                await (backup.IsAnnounced ? to.AnnounceAsync(backup.Backup + Notices.Deleting, cancel) : Task.CompletedTask);
                await RegionUpload.PutAsync(layout, to, _regions.ReadKey(region), backup, copy, cancel);
            }
        }
        finally
        {
            File.Delete(copy);
        }
    }

    private string FileOf(string state, RegionRecord store)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(JsonSerializer.Serialize(store, RegionJson.Default.RegionRecord) + "\n"));
        return Path.Combine(_folder, $"{state}{Convert.ToHexStringLower(hash)[..8]}.json");
    }
}
