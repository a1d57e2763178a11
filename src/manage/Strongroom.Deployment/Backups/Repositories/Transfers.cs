using System.Security.Cryptography;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>Moves files to and from a repository. Hashes are SHA-256 in hexadecimal.</summary>
/// <remarks>Each upload is read back, because a repository can confirm an upload and still damage it.</remarks>
internal static class Transfers
{
    private const int MaxSmallBytes = 256 << 10;

    // The limit of S3's DeleteObjects.
    private const int MaxBatch = 1000;

    public static async Task<Dictionary<string, StoredFile>> ListByNameAsync(this IBackupRepository repository, CancellationToken cancel) =>
        Notices
            .KeepNewestNotices(await repository.ListAsync(withVersions: false, cancel))
            .DistinctBy(file => file.Name)
            .ToDictionary(file => file.Name, StringComparer.Ordinal);

    /// <returns>The hash of the content.</returns>
    public static async Task<string> UploadAsync(this IBackupRepository repository, string name, Stream content, CancellationToken cancel)
    {
        var hash = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancel));
        content.Position = 0;
        try
        {
            await repository.PutAsync(name, content, cancel);
        }
        catch (OverwriteRefusedException)
        {
            // An interrupted attempt may have stored the same content.
            if (await repository.HashAsync(name, version: null, Stream.Null, cancel) == hash)
            {
                return hash;
            }

            throw;
        }

        if (await repository.HashAsync(name, version: null, Stream.Null, cancel) != hash)
        {
            throw new IOException($"The copy of {name} was damaged when it was read back.");
        }

        return hash;
    }

    public static async Task UploadAsync(this IBackupRepository repository, string name, byte[] content, CancellationToken cancel)
    {
        using var stream = new MemoryStream(content);
        await repository.UploadAsync(name, stream, cancel);
    }

    /// <summary>Deletes many files with few requests, in no particular order.</summary>
    /// <exception cref="DeletionRefusedException">The repository keeps one of them. Others may remain too.</exception>
    public static async Task DeleteAllAsync(this IBackupRepository repository, IEnumerable<string> names, CancellationToken cancel)
    {
        foreach (var batch in names.Order(StringComparer.Ordinal).Chunk(MaxBatch))
        {
            // Delete the first file singly. That shows whether the repository refuses deletions or only hides files.
            await repository.DeleteAsync(batch[0], cancel);
            var remaining = batch.Length > 1 ? await repository.DeleteBatchAsync(batch[1..], cancel) : [];
            foreach (var name in remaining)
            {
                await repository.DeleteAsync(name, cancel);
            }
        }
    }

    /// <summary>Writes a stored file to a local file that only its owner can read, and returns its hash.</summary>
    public static async Task<string> DownloadAsync(this IBackupRepository repository, string name, string? version, string file, CancellationToken cancel)
    {
        await using var target = BackupFile.Create(file);
        return await repository.HashAsync(name, version, target, cancel);
    }

    /// <summary>Reads a manifest or a probe.</summary>
    public static async Task<byte[]> ReadSmallAsync(this IBackupRepository repository, string name, string? version, CancellationToken cancel)
    {
        var buffer = new byte[MaxSmallBytes];
        using var target = new MemoryStream(buffer);
        try
        {
            await repository.GetAsync(name, version, target, cancel);
            return buffer[..(int)target.Position];
        }
        catch (NotSupportedException) // A MemoryStream over a fixed buffer throws this when it is full.
        {
            throw new DamagedManifestException($"{name} has more than {MaxSmallBytes} bytes.");
        }
    }

    /// <summary>Downloads a stored file into <paramref name="copy"/>, and returns its hash.</summary>
    public static async Task<string> HashAsync(this IBackupRepository repository, string name, string? version, Stream copy, CancellationToken cancel)
    {
        using var hash = SHA256.Create();
        await using var hashing = new CryptoStream(copy, hash, CryptoStreamMode.Write, leaveOpen: true);
        await repository.GetAsync(name, version, hashing, cancel);
        await hashing.FlushFinalBlockAsync(cancel);
        return Convert.ToHexStringLower(hash.Hash!);
    }
}
