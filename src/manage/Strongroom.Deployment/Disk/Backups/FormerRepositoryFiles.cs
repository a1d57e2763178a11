using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>Lists a region's former repositories, with one file for each.</summary>
/// <remarks>It is former-….json until the backups are copied, then copied-….json until no original is left.</remarks>
internal sealed class FormerRepositoryFiles(Layout layout, string region)
{
    private const string UncopiedPrefix = "former-";
    private const string CopiedPrefix = "copied-";
    private const string DownloadEnding = ".copying";

    private readonly string _folder = Path.Combine(layout.Regions, region);

    /// <param name="Backups">The ids of the originals that are still there.</param>
    /// <param name="Failed">When the last deletion failed; null if it did not.</param>
    internal sealed record Originals(RegionRecord Store, string[] Backups, DateTimeOffset? Failed = null, string? Cause = null);

    /// <summary>The files of the former repositories from which backups must still be copied.</summary>
    public string[] Pending => Directory.GetFiles(_folder, UncopiedPrefix + "*.json");

    /// <summary>The former repositories that still have originals, and the file that lists them.</summary>
    public IEnumerable<(string File, Originals Left)> WithOriginals =>
        Directory.GetFiles(_folder, CopiedPrefix + "*.json").Select(file => (file, ReadOriginals(file)));

    public void Add(RegionRecord former) => PrivateFile.WriteJson(FileOf(UncopiedPrefix, former), former, RegionJson.Default.RegionRecord);

    /// <summary>Takes the lock for copying backups, so that a command and the servers don't copy at once.</summary>
    public IDisposable Lock() => FileLock.Take(Path.Combine(_folder, "moving.lock"));

    /// <summary>Records that a former repository is copied, and which original backups it still has.</summary>
    public void MarkCopied(string pendingFile, RegionRecord former, string[] originals)
    {
        var listFile = FileOf(CopiedPrefix, former);
        var alreadyListed = File.Exists(listFile) ? ReadOriginals(listFile).Backups : [];
        WriteOriginals(listFile, new Originals(former, [.. originals.Union(alreadyListed)]));
        File.Delete(pendingFile);
    }

    /// <summary>The temporary file for a backup that is being copied between two repositories.</summary>
    public string DownloadFileOf(BackupEntry backup) => Path.Combine(_folder, backup.Backup + DownloadEnding);

    public void DeleteDownloads() => Array.ForEach(Directory.GetFiles(_folder, "*" + DownloadEnding), File.Delete);

    /// <summary>Saves the list of backups that remain in a former repository. Deletes the file if none remain.</summary>
    public static void WriteOriginals(string file, Originals left)
    {
        if (left.Backups is [])
        {
            File.Delete(file);
        }
        else
        {
            PrivateFile.WriteJson(file, left, RegionJson.Default.Originals);
        }
    }

    private static Originals ReadOriginals(string file)
    {
        var originals = VersionedFile.Read(file, RegionJson.Default.Originals);
        if (originals is not { Store.Store: not null, Backups: not null })
        {
            throw VersionedFile.Unreadable(file, new JsonException("It is incomplete."));
        }

        return originals;
    }

    private string FileOf(string prefix, RegionRecord repository)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(JsonSerializer.Serialize(repository, RegionJson.Default.RegionRecord) + "\n"));
        return Path.Combine(_folder, $"{prefix}{Convert.ToHexStringLower(hash)[..8]}.json");
    }
}
