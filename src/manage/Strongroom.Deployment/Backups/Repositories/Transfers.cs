using System.Security.Cryptography;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>Moves files to and from a store. A store can confirm an upload and still damage it, so each upload is read back. Hashes are SHA-256 in hexadecimal digits.</summary>
internal static class Transfers
{
    private const int MaxSmallBytes = 256 << 10;

    // The limit of S3's DeleteObjects.
    private const int MaxBatch = 1000;

    public static async Task<Dictionary<string, StoredFile>> ListByNameAsync(this IRegionStore store, CancellationToken cancel) =>
        Notices
            .Resolve(await store.ListAsync(withVersions: false, cancel))
            .DistinctBy(file => file.Name)
            .ToDictionary(file => file.Name, StringComparer.Ordinal);

    /// <returns>The hash of the content.</returns>
    public static async Task<string> UploadAsync(this IRegionStore store, string name, Stream content, CancellationToken cancel)
    {
        var hash = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancel));
        content.Position = 0;
        try
        {
            await store.PutAsync(name, content, cancel);
        }
        catch (OverwriteRefusedException)
        {
            // An interrupted attempt may have stored the same content.
            if (await store.HashAsync(name, null, Stream.Null, cancel) == hash)
            {
                return hash;
            }

            throw;
        }

        if (await store.HashAsync(name, null, Stream.Null, cancel) != hash)
        {
            throw new IOException($"The copy of {name} was damaged when it was read back.");
        }

        return hash;
    }

    public static async Task UploadAsync(this IRegionStore store, string name, byte[] content, CancellationToken cancel)
    {
        using var stream = new MemoryStream(content);
        await store.UploadAsync(name, stream, cancel);
    }

    /// <summary>Deletes many files with few requests, in no particular order.</summary>
    /// <exception cref="DeletionRefusedException">The store keeps one of them. Others may remain too.</exception>
    public static async Task DeleteAllAsync(this IRegionStore store, IEnumerable<string> names, CancellationToken cancel)
    {
        foreach (var batch in names.Order(StringComparer.Ordinal).Chunk(MaxBatch))
        {
            // The first file shows whether the store refuses, or only hides files behind delete markers.
            await store.DeleteAsync(batch[0], cancel);
            foreach (var name in batch.Length > 1 ? await store.DeleteBatchAsync(batch[1..], cancel) : [])
            {
                await store.DeleteAsync(name, cancel);
            }
        }
    }

    /// <summary>Writes a stored file to a local file that only its owner can read, and returns its hash.</summary>
    public static async Task<string> DownloadAsync(this IRegionStore store, string name, string? version, string file, CancellationToken cancel)
    {
        await using var target = BackupFile.Create(file);
        return await store.HashAsync(name, version, target, cancel);
    }

    /// <summary>Reads a manifest or a probe.</summary>
    public static async Task<byte[]> ReadSmallAsync(this IRegionStore store, string name, string? version, CancellationToken cancel)
    {
        var buffer = new byte[MaxSmallBytes];
        using var target = new MemoryStream(buffer);
        try
        {
            await store.GetAsync(name, version, target, cancel);
            return buffer[..(int)target.Position];
        }
        catch (NotSupportedException)
        {
            throw new DamagedManifestException($"{name} has more than {MaxSmallBytes} bytes.");
        }
    }

    public static async Task<string> HashAsync(this IRegionStore store, string name, string? version, Stream copy, CancellationToken cancel)
    {
        using var hash = SHA256.Create();
        await using var hashing = new CryptoStream(copy, hash, CryptoStreamMode.Write, leaveOpen: true);
        await store.GetAsync(name, version, hashing, cancel);
        await hashing.FlushFinalBlockAsync(cancel);
        return Convert.ToHexStringLower(hash.Hash!);
    }
}
