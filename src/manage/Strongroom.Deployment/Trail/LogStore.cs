using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Strongroom.Deployment.Backups.Offsite;
using Strongroom.Deployment.Backups.Stores;

namespace Strongroom.Deployment.Trail;

/// <summary>
/// A cluster's logs in the store for backups. logs/CLUSTER has an empty file SOURCE.log for each HSM and each log of calls, and a folder SOURCE with its
/// pieces. A piece is a nonce, its compressed content under AES-256-GCM, and the tag. The key comes from the region's key. Failures are IOExceptions.
/// </summary>
internal sealed class LogStore(RegionRecord record, byte[] regionKey, string cluster)
{
    private const string SourceEnding = ".log";
    private const int NonceSize = 12,
        TagSize = 16;

    public RegionRecord Record => record;

    /// <returns>Null if the deployment has no store.</returns>
    public static LogStore? Of(Layout layout, DeployedCluster? cluster) =>
        new RegionFiles(layout) is var regions && cluster is not null && regions.TargetOf(regions.RegionOf(cluster)) is { } region
            ? new(regions.Read(region)!, regions.ReadKey(region), cluster.Cluster)
            : null;

    public async Task<string[]> ListSourcesAsync(CancellationToken cancel) =>
        [
            .. from file in await ListAsync("", cancel)
            where file.Name.EndsWith(SourceEnding, StringComparison.Ordinal)
            let source = file.Name[..^SourceEnding.Length]
            where source.Length > 0 && source.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-')
            select source,
        ];

    public async Task<List<LogPiece>> ListPiecesAsync(string source, CancellationToken cancel) =>
        [.. (await ListAsync(source, cancel)).Select(LogPiece.Parse).OfType<LogPiece>()];

    public async Task AddSourceAsync(string source, CancellationToken cancel)
    {
        if (record.Bucket is null)
        {
            await Task.Run(() => new FolderRegionStore(record.Store, record.IsMarked).CreateFolders("logs", cluster, source), cancel).WaitAsync(cancel);
        }

        using var store = Open("");
        await ((await ListSourcesAsync(cancel)).Contains(source) ? Task.CompletedTask : store.UploadAsync(source + SourceEnding, [], cancel));
    }

    public async Task PutAsync(string source, LogPiece piece, byte[] content, CancellationToken cancel)
    {
        using var packed = new MemoryStream();
        await using (var gzip = new GZipStream(packed, piece.Total > 0 ? CompressionLevel.NoCompression : CompressionLevel.Fastest, leaveOpen: true))
        {
            await gzip.WriteAsync(content, cancel);
        }

        var stored = new byte[NonceSize + packed.Length + TagSize];
        RandomNumberGenerator.Fill(stored.AsSpan(..NonceSize));
        using var cipher = CipherOf(source, piece);
        cipher.Encrypt(stored.AsSpan(..NonceSize), packed.ToArray(), stored.AsSpan(NonceSize..^TagSize), stored.AsSpan(^TagSize..));
        using var store = Open(source);
        await store.PutAsync(piece.Name, new MemoryStream(stored), cancel);
    }

    public async Task<byte[]> GetAsync(string source, LogPiece piece, CancellationToken cancel)
    {
        var (stored, content) = (new byte[(2 * piece.Length) + 1024], new byte[piece.Length]);
        using var target = new MemoryStream(stored);
        using var store = Open(source);
        using var cipher = CipherOf(source, piece);
        try
        {
            await store.GetAsync(piece.Name, version: null, target, cancel);
            var packed = new byte[target.Position - NonceSize - TagSize];
            cipher.Decrypt(stored.AsSpan(..NonceSize), stored.AsSpan(NonceSize, packed.Length), stored.AsSpan(NonceSize + packed.Length, TagSize), packed);
            await using var gzip = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
            await gzip.ReadExactlyAsync(content, cancel);
            return content;
        }
        catch (Exception damaged) when (damaged is CryptographicException or NotSupportedException or OverflowException or InvalidDataException)
        {
            throw new IOException($"{source}/{piece.Name} in {record.Store} is damaged, or was written with another region key.", damaged);
        }
    }

    public async Task DeleteAsync(string source, LogPiece piece, CancellationToken cancel)
    {
        using var store = Open(source);
        await store.DeleteAsync(piece.Name, cancel);
    }

    // Each piece has a key of its own, which also binds it to its place.
    private AesGcm CipherOf(string source, LogPiece piece) =>
        new(
            HKDF.DeriveKey(HashAlgorithmName.SHA256, regionKey, 32, info: Encoding.UTF8.GetBytes($"strongroom log 1\n{cluster}\n{source}\n{piece.Name}")),
            TagSize
        );

    private IRegionStore Open(string source) =>
        RegionFiles.Open(record with { Store = $"{record.Store.TrimEnd('/')}/logs/{cluster}/{source}", IsMarked = false });

    private async Task<IReadOnlyList<StoredFile>> ListAsync(string source, CancellationToken cancel)
    {
        using var store = Open(source);
        try
        {
            return await store.ListAsync(withVersions: false, cancel);
        }
        catch (DirectoryNotFoundException) when (Directory.Exists(record.Store))
        {
            return [];
        }
    }
}
