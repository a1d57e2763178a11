using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Strongroom.Aws.SigV4;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>
/// A file that is stored together with a backup in a region's repository. With it, every deployment that shares the repository can list and open the backup.
/// </summary>
/// <param name="Backup">The backup's record in the deployment that made it.</param>
/// <param name="RootKey">The root key that opens the backup, encrypted under the region's key with AES-256-GCM: nonce, ciphertext, tag. Null if a passphrase
/// opens the backup.</param>
internal sealed record BackupManifest(int Format, BackupEntry Backup, byte[]? RootKey)
{
    public const int CurrentFormat = 1;
    public const string Ending = ".json";
    private const int Nonce = 12;
    private const int Tag = 16;

    /// <summary>Identifies the region key of the deployment that wrote the manifest. Null in manifests of earlier releases.</summary>
    public string? RegionKeyId { get; init; }

    /// <summary>The kind of secret that opens the backup: file, passphrase or shares. Null in manifests of earlier releases.</summary>
    public string? RootOfTrust { get; init; }

    public BackupShares? Shares { get; init; }

    /// <summary>Identifies the identity CAs of the backup's HSM. Null in manifests of earlier releases, or if another machine has copied the backup.</summary>
    public string? IdentityCa { get; init; }

    public static string IdOf(byte[] regionKey) => Convert.ToHexStringLower(HMACSHA256.HashData(regionKey, "strongroom region key id v1"u8).AsSpan(0, 8));

    public static BackupManifest Of(BackupEntry backup, byte[]? rootKey, byte[] regionKey) =>
        new(CurrentFormat, backup, rootKey is null ? null : Seal(backup, rootKey, regionKey)) { RegionKeyId = IdOf(regionKey) };

    /// <summary>Anybody who can write to the repository can write a manifest, so its content is only a hint.</summary>
    /// <param name="id">The backup after which the manifest is named.</param>
    /// <exception cref="DamagedManifestException">The manifest can't be read, is of another version, or belongs to another backup.</exception>
    public static BackupManifest Parse(byte[] text, string id)
    {
        try
        {
            return JsonSerializer.Deserialize(text, ManifestJson.Default.BackupManifest) switch
            {
                { Format: not CurrentFormat } => throw new DamagedManifestException("its card is of another version"),
                { Backup: { Content: { } cluster, Hsm: { } hsm, Region: { } region, Mode: "FIPS" or "NON_FIPS", HsmType: not null } backup } manifest
                    when backup.Backup == id
                        && ResourceName.IsOf(cluster, "cluster-")
                        && ResourceName.IsOf(hsm, "hsm-")
                        && RegionName.IsValid(region)
                        && manifest.RootOfTrust is null or "file" or "passphrase" or "shares" => manifest with
                {
                    Backup = backup with { Tags = Array.FindAll(backup.Tags ?? [], tag => tag is { Key: not null, Value: not null }) },
                    RegionKeyId = manifest.RegionKeyId is { Length: 16 } key && key.All(char.IsAsciiHexDigit) ? key : null,
                    Shares = manifest.Shares?.Set?.All(letter => letter is > ' ' and <= '~') == true ? manifest.Shares : null,
                },
                _ => throw new DamagedManifestException("its card is incomplete, or belongs to another backup"),
            };
        }
        catch (JsonException error)
        {
            throw new DamagedManifestException("its card can't be read", error);
        }
    }

    public byte[] Write() => JsonSerializer.SerializeToUtf8Bytes(this, ManifestJson.Default.BackupManifest);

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
            if (RegionKeyId == IdOf(regionKey))
            {
                throw new DamagedManifestException("its card was changed", error);
            }

            var named = RegionKeyId is { } id ? $", {id}," : "";
            throw new DamagedManifestException($"it was made with another region key{named} than {IdOf(regionKey)}", error);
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
