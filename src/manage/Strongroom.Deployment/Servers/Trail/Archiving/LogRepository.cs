using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>
/// A cluster's logs in the backup repository. logs/CLUSTER has a folder for each HSM and each trail, with the pieces of its finished files. The many
/// pieces of a growing file are in a folder below, so that listings stay short. Each folder has an empty file FOLDER.folder beside it. A piece is a nonce,
/// its compressed content under AES-256-GCM, and the tag. The key comes from the region's key. Failures are IOExceptions.
/// </summary>
internal sealed class LogRepository(RegionRecord record, byte[] regionKey, string cluster)
{
    private const string FolderEnding = ".folder";
    private const int NonceSize = 12;
    private const int TagSize = 16;

    public RegionRecord Record => record;

    public string Cluster => cluster;

    /// <summary>The former repositories whose logs are not copied to this one yet.</summary>
    public FormerLogFiles[] Former { get; init; } = [];

    /// <summary>A clause that says why older logs can be missing here, or null.</summary>
    public string? IncompleteReason =>
        Former is [] ? null : "the logs from before the change of the repository or its key are not copied yet. Wait, or run `strongroom status`";

    /// <summary>Null for a bucket.</summary>
    public long? FreeBytes => record.Bucket is null ? Folders.FreeBytes : null;

    private byte[] RegionKey => regionKey;

    private ShippedLogFolders Folders => new(record.Store, cluster);

    /// <returns>Null if the deployment has no repository.</returns>
    public static LogRepository? FindFor(Layout layout, DeployedCluster? cluster)
    {
        var regions = new RegionFiles(layout);
        if (cluster is null || regions.FindTargetRegion(regions.RegionOf(cluster)) is not { } region)
        {
            return null;
        }

        return new(regions.Read(region)!, regions.ReadKey(region), cluster.Cluster) { Former = FormerLogFiles.ListComplete(layout, region) };
    }

    public bool IsSameAs(LogRepository other) => record == other.Record && cluster == other.Cluster && regionKey.AsSpan().SequenceEqual(other.RegionKey);

    /// <summary>Returns this cluster's logs in one of the <see cref="Former"/> repositories.</summary>
    public LogRepository OpenFormer(FormerLogFiles files)
    {
        var former = files.Read();
        return new(former.Record, former.Key, cluster);
    }

    /// <summary>Returns a lower bound of the repository's clock: the date of its newest backup or notice.</summary>
    public async Task<DateTimeOffset> ReadClockAsync(CancellationToken cancel)
    {
        using var repository = BackupRepositories.Open(record);
        return (await repository.ListAsync(withVersions: false, cancel)).Select(file => file.Written).DefaultIfEmpty().Max();
    }

    public async Task<string[]> ListSourcesAsync(CancellationToken cancel) => FoldersIn(await ListAsync(source: "", cancel));

    /// <summary>Returns the pieces of the finished files, and the names of the growing files. Each growing file has
    /// a folder for its pieces.</summary>
    public async Task<(List<LogPiece> Pieces, string[] Growing)> ListFilesAsync(string source, CancellationToken cancel)
    {
        var files = await ListAsync(source, cancel);
        return (PiecesIn(files), FoldersIn(files));
    }

    public async Task<List<LogPiece>> ListPiecesAsync(string source, string growing, CancellationToken cancel) =>
        PiecesIn(await ListAsync($"{source}/{growing}", cancel)).FindAll(piece => piece.File == growing && piece.IsOfGrowingFile);

    /// <summary>Creates a folder. Unless it is listed already, also adds the marker file that lists it.</summary>
    /// <param name="path">A log's folder name (source), or that name and a growing file's name.</param>
    public async Task AddFolderAsync(string[] path, bool isListed, CancellationToken cancel)
    {
        if (record.Bucket is null)
        {
            await Task.Run(() => new FolderRepository(record.Store, record.IsMarked).CreateFolders(["logs", cluster, .. path]), cancel).WaitAsync(cancel);
        }

        using var repository = Open(string.Join('/', path[..^1]));
        if (!isListed)
        {
            await repository.UploadAsync(path[^1] + FolderEnding, [], cancel);
        }
    }

    /// <summary>Deletes the pieces of a growing file, and then its folder.</summary>
    public async Task DeleteFolderAsync(string source, string growing, CancellationToken cancel)
    {
        await DeleteAsync(source, await ListPiecesAsync(source, growing, cancel), cancel);
        using var repository = Open(source);
        await repository.DeleteAsync(growing + FolderEnding, cancel);
        if (record.Bucket is null)
        {
            Folders.DeletePiecesFolder(source, growing);
        }
    }

    /// <summary>Removes a log's folder and its marker file. Its other files must be deleted already.</summary>
    public async Task DeleteSourceAsync(string source, CancellationToken cancel)
    {
        using var repository = Open(source: "");
        await repository.DeleteAsync(source + FolderEnding, cancel);
        if (record.Bucket is null)
        {
            Folders.DeleteIfEmpty(source);
        }
    }

    public async Task PutAsync(string source, LogPiece piece, byte[] content, CancellationToken cancel)
    {
        using var packed = new MemoryStream();
        var isOfFinishedFile = piece.Total > 0;
        var compression = isOfFinishedFile ? CompressionLevel.NoCompression : CompressionLevel.Fastest;
        await using (var gzip = new GZipStream(packed, compression, leaveOpen: true))
        {
            await gzip.WriteAsync(content, cancel);
        }

        var stored = new byte[NonceSize + packed.Length + TagSize];
        RandomNumberGenerator.Fill(stored.AsSpan(..NonceSize));
        using var cipher = CreateCipher(source, piece);
        cipher.Encrypt(stored.AsSpan(..NonceSize), packed.ToArray(), stored.AsSpan(NonceSize..^TagSize), stored.AsSpan(^TagSize..));
        using var repository = Open(FolderOf(source, piece));
        await repository.PutAsync(piece.Name, new MemoryStream(stored), cancel);
    }

    public async Task<byte[]> GetAsync(string source, LogPiece piece, CancellationToken cancel)
    {
        var stored = new byte[(2 * piece.Length) + 1024]; // An upper limit, with room for gzip's and GCM's overhead.
        var content = new byte[piece.Length];
        using var target = new MemoryStream(stored);
        using var repository = Open(FolderOf(source, piece));
        using var cipher = CreateCipher(source, piece);
        try
        {
            await repository.GetAsync(piece.Name, version: null, target, cancel);
            var packed = new byte[target.Position - NonceSize - TagSize];
            cipher.Decrypt(stored.AsSpan(..NonceSize), stored.AsSpan(NonceSize, packed.Length), stored.AsSpan(NonceSize + packed.Length, TagSize), packed);
            await using var gzip = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
            await gzip.ReadExactlyAsync(content, cancel);
            return content;
        }
        catch (Exception damaged) when (IsDamage(damaged))
        {
            throw new IOException($"{source}/{piece.Name} in {record.Store} is damaged, or was written with another region key.", damaged);
        }
    }

    /// <returns>Null if the piece is damaged.</returns>
    public async Task<byte[]?> TryGetAsync(string source, LogPiece piece, CancellationToken cancel)
    {
        try
        {
            return await GetAsync(source, piece, cancel);
        }
        catch (IOException failed) when (IsDamage(failed.InnerException))
        {
            return null;
        }
    }

    /// <summary>Reads a piece with the present region key or a <see cref="Former"/> one. Use this method to compare
    /// a local file with the repository.</summary>
    /// <returns>Null if the piece is damaged.</returns>
    public async Task<byte[]?> TryGetWithAnyKeyAsync(string source, LogPiece piece, CancellationToken cancel)
    {
        // Try the present key last, because a transfer may re-encrypt the piece under that key during this loop.
        foreach (var key in Former.Select(files => files.TryReadKey()).OfType<byte[]>())
        {
            if (await new LogRepository(record, key, cluster).TryGetAsync(source, piece, cancel) is { } content)
            {
                return content;
            }
        }

        return await TryGetAsync(source, piece, cancel);
    }

    public async Task DeleteAsync(string source, IEnumerable<LogPiece> pieces, CancellationToken cancel)
    {
        foreach (var folder in pieces.GroupBy(piece => FolderOf(source, piece), piece => piece.Name))
        {
            using var repository = Open(folder.Key);
            await repository.DeleteAllAsync(folder, cancel);
        }
    }

    public static bool IsDamage(Exception? failure) => failure is CryptographicException or NotSupportedException or OverflowException or InvalidDataException;

    private static List<LogPiece> PiecesIn(IEnumerable<StoredFile> files) => [.. files.Select(LogPiece.Parse).OfType<LogPiece>()];

    private static string[] FoldersIn(IEnumerable<StoredFile> files)
    {
        var markers = files.Where(file => file.Name.EndsWith(FolderEnding, StringComparison.Ordinal));
        return [.. markers.Select(marker => marker.Name[..^FolderEnding.Length]).Where(LogPiece.IsValidName)];
    }

    private static string FolderOf(string source, LogPiece piece) => piece.IsOfGrowingFile ? $"{source}/{piece.File}" : source;

    // Each piece's key is derived from its cluster, source and name, so a moved or renamed piece can't be decrypted.
    private AesGcm CreateCipher(string source, LogPiece piece)
    {
        var place = Encoding.UTF8.GetBytes($"strongroom log 1\n{cluster}\n{source}\n{piece.Name}");
        return new(HKDF.DeriveKey(HashAlgorithmName.SHA256, regionKey, 32, info: place), TagSize);
    }

    private IBackupRepository Open(string source) => BackupRepositories.OpenBelow(record, $"logs/{cluster}/{source}", hasManyFiles: source.Length > 0);

    private async Task<IReadOnlyList<StoredFile>> ListAsync(string source, CancellationToken cancel)
    {
        using var repository = Open(source);
        try
        {
            return await repository.ListAsync(withVersions: false, cancel);
        }
        catch (DirectoryNotFoundException) when (Folders.HasRepository)
        {
            return []; // The repository exists, but has no such logs yet.
        }
    }
}
