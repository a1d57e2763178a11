using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Strongroom.Deployment.Api.Records;

namespace Strongroom.Deployment.Regions;

/// <summary>
/// A file that is stored together with a backup in a region's store. With it, every deployment that shares the store can list and open the backup.
/// </summary>
/// <param name="Backup">The backup's record in the deployment that made it.</param>
/// <param name="RootKey">The root key that opens the backup, encrypted under the region's key with AES-256-GCM: nonce, ciphertext, tag. Null if a passphrase
/// opens the backup.</param>
internal sealed record StoredBackupCard(int Format, BackupEntry Backup, byte[]? RootKey)
{
    public const int CurrentFormat = 1;
    public const string Ending = ".json";
    private const int Nonce = 12,
        Tag = 16;

    public static byte[] Write(BackupEntry backup, byte[]? rootKey, byte[] regionKey) =>
        JsonSerializer.SerializeToUtf8Bytes(
            new StoredBackupCard(CurrentFormat, backup, rootKey is null ? null : Seal(backup, rootKey, regionKey)),
            ApiJson.Default.StoredBackupCard
        );

    /// <exception cref="IOException">The card can't be read, is of another version, or was encrypted under another key.</exception>
    public static (BackupEntry Backup, byte[]? RootKey) Read(byte[] text, byte[] regionKey)
    {
        try
        {
            return
                JsonSerializer.Deserialize(text, ApiJson.Default.StoredBackupCard)
                    is { Format: CurrentFormat, Backup: { Backup: not null, Content: not null } backup } card
                ? (backup, card.RootKey is null ? null : Open(backup, card.RootKey, regionKey))
                : throw new IOException("it is of another version");
        }
        catch (Exception error) when (error is JsonException or CryptographicException)
        {
            throw new IOException(error is JsonException ? "it can't be read" : "it was made with another region key than this deployment has", error);
        }
    }

    private static byte[] Seal(BackupEntry backup, byte[] rootKey, byte[] regionKey)
    {
        var all = new byte[Nonce + rootKey.Length + Tag];
        RandomNumberGenerator.Fill(all.AsSpan(0, Nonce));
        using var cipher = new AesGcm(regionKey, Tag);
        cipher.Encrypt(
            all.AsSpan(0, Nonce),
            rootKey,
            all.AsSpan(Nonce, rootKey.Length),
            all.AsSpan(Nonce + rootKey.Length),
            Encoding.UTF8.GetBytes($"{backup.Backup} {backup.Hsm}")
        );
        return all;
    }

    private static byte[] Open(BackupEntry backup, byte[] all, byte[] regionKey)
    {
        if (all.Length < Nonce + Tag)
        {
            throw new CryptographicException("too short");
        }

        var rootKey = new byte[all.Length - Nonce - Tag];
        using var cipher = new AesGcm(regionKey, Tag);
        cipher.Decrypt(
            all.AsSpan(0, Nonce),
            all.AsSpan(Nonce, rootKey.Length),
            all.AsSpan(Nonce + rootKey.Length),
            rootKey,
            Encoding.UTF8.GetBytes($"{backup.Backup} {backup.Hsm}")
        );
        return rootKey;
    }
}
