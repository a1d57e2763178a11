using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Strongroom.Aws.SigV4;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>The file beside a stored backup that lets any deployment list that backup.</summary>
/// <param name="Backup">The backup's record in the deployment that made it.</param>
/// <param name="RootKey">
/// The root key that opens the backup, encrypted under the region's key with AES-256-GCM: nonce, ciphertext, tag.
/// Null if a passphrase or shares open the backup.
/// </param>
internal sealed record BackupManifest(int Format, BackupEntry Backup, byte[]? RootKey)
{
    public const int CurrentFormat = 1;
    public const string Ending = ".json";
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    /// <summary>Identifies the region key of the deployment that wrote the manifest. Null in manifests of earlier releases.</summary>
    public string? RegionKeyId { get; init; }

    /// <summary>The kind of secret that opens the backup: file, passphrase or shares. Null in manifests of earlier releases.</summary>
    public string? RootOfTrust { get; init; }

    public BackupShares? Shares { get; init; }

    /// <summary>Identifies the identity CAs of the backup's HSM. Null in manifests of earlier releases, or if another machine has copied the backup.</summary>
    public string? IdentityCa { get; init; }

    public static string KeyIdOf(byte[] regionKey) => Convert.ToHexStringLower(HMACSHA256.HashData(regionKey, "strongroom region key id v1"u8).AsSpan(0, 8));

    public static BackupManifest Of(BackupEntry backup, byte[]? rootKey, byte[] regionKey) =>
        new(CurrentFormat, backup, rootKey is null ? null : Seal(backup, rootKey, regionKey)) { RegionKeyId = KeyIdOf(regionKey) };

    /// <summary>Parses a manifest. Don't trust it: anybody who can write to the repository can forge it.</summary>
    /// <param name="id">The backup id in the manifest's file name.</param>
    /// <exception cref="DamagedManifestException">The manifest can't be read, is of another version, or belongs to another backup.</exception>
    public static BackupManifest Parse(byte[] text, string id)
    {
        try
        {
            var manifest = JsonSerializer.Deserialize(text, ManifestJson.Default.BackupManifest);
            if (manifest is { Format: not CurrentFormat })
            {
                throw new DamagedManifestException("its card is of another version");
            }

            if (manifest is null || !manifest.IsValidFor(id))
            {
                throw new DamagedManifestException("its card is incomplete, or belongs to another backup");
            }

            var backup = manifest.Backup;
            var hasValidKeyId = manifest.RegionKeyId is { Length: 16 } key && key.All(char.IsAsciiHexDigit);
            var hasPrintableSet = manifest.Shares?.Set?.All(letter => letter is > ' ' and <= '~') == true;
            return manifest with
            {
                Backup = backup with { Tags = Array.FindAll(backup.Tags ?? [], tag => tag is { Key: not null, Value: not null }) },
                RegionKeyId = hasValidKeyId ? manifest.RegionKeyId : null,
                Shares = hasPrintableSet ? manifest.Shares : null,
            };
        }
        catch (JsonException error)
        {
            throw new DamagedManifestException("its card can't be read", error);
        }
    }

    /// <summary>Reads a backup's current manifest, and checks it as <see cref="Parse"/> does.</summary>
    public static async Task<BackupManifest> ReadAsync(IBackupRepository repository, string id, CancellationToken cancel) =>
        Parse(await repository.ReadSmallAsync(id + Ending, version: null, cancel), id);

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, ManifestJson.Default.BackupManifest);

    /// <returns>Null if a passphrase or shares open the backup.</returns>
    /// <exception cref="DamagedManifestException">The root key was encrypted under another region key.</exception>
    public byte[]? OpenRootKey(byte[] regionKey)
    {
        try
        {
            return RootKey is null ? null : Open(Backup, RootKey, regionKey);
        }
        catch (CryptographicException error)
        {
            if (RegionKeyId == KeyIdOf(regionKey))
            {
                throw new DamagedManifestException("its card was changed", error);
            }

            var otherKeyId = RegionKeyId is { } id ? $", {id}," : "";
            throw new DamagedManifestException($"it was made with another region key{otherKeyId} than {KeyIdOf(regionKey)}", error);
        }
    }

    /// <summary>Decrypts the root key only to check it, and clears the plaintext.</summary>
    /// <returns>Whether the manifest has a root key. It has none if a passphrase or shares open the backup.</returns>
    /// <exception cref="DamagedManifestException">The root key was encrypted under another region key.</exception>
    public bool CheckRootKey(byte[] regionKey)
    {
        using var clearedKey = new ClearedBytes(OpenRootKey(regionKey));
        return RootKey is not null;
    }

    private bool IsValidFor(string id) =>
        Backup is { Content: { } cluster, Hsm: { } hsm, Region: { } region, Mode: "FIPS" or "NON_FIPS", HsmType: not null }
        && Backup.Backup == id
        && ResourceName.IsValid(cluster, "cluster-")
        && ResourceName.IsValid(hsm, "hsm-")
        && RegionName.IsValid(region)
        && RootOfTrust is null or "file" or "passphrase" or "shares";

    private static byte[] Seal(BackupEntry backup, byte[] rootKey, byte[] regionKey)
    {
        var encrypted = new byte[NonceBytes + rootKey.Length + TagBytes];
        var nonce = encrypted.AsSpan(0, NonceBytes);
        RandomNumberGenerator.Fill(nonce);
        using var cipher = new AesGcm(regionKey, TagBytes);
        cipher.Encrypt(nonce, rootKey, encrypted.AsSpan(NonceBytes..^TagBytes), encrypted.AsSpan(^TagBytes..), AadOf(backup));
        return encrypted;
    }

    private static byte[] Open(BackupEntry backup, byte[] encrypted, byte[] regionKey)
    {
        if (encrypted.Length < NonceBytes + TagBytes)
        {
            throw new CryptographicException("too short");
        }

        var rootKey = new byte[encrypted.Length - NonceBytes - TagBytes];
        using var cipher = new AesGcm(regionKey, TagBytes);
        var nonce = encrypted.AsSpan(0, NonceBytes);
        cipher.Decrypt(nonce, encrypted.AsSpan(NonceBytes..^TagBytes), encrypted.AsSpan(^TagBytes..), rootKey, AadOf(backup));
        return rootKey;
    }

    private static byte[] AadOf(BackupEntry backup) => Encoding.UTF8.GetBytes($"{backup.Backup} {backup.Hsm}");
}
