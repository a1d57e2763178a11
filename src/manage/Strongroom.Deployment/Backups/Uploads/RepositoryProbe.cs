using System.Security.Cryptography;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>Tries a repository and a region key before they are chosen.</summary>
internal static class RepositoryProbe
{
    // Some gateways damage only files that exceed a block.
    private const int ProbeBytes = 64 << 10;

    /// <summary>Checks that the key fits the backups in the repository. Then writes, reads and opens a probe.</summary>
    /// <param name="keyFile">Used only in messages.</param>
    /// <exception cref="RefusalException">The repository or the key can't be used.</exception>
    public static async Task RunAsync(RegionRecord record, byte[] key, string keyFile, CancellationToken cancel)
    {
        try
        {
            using var repository = BackupRepositories.Open(record with { IsMarked = false });
            if (await FindBackupOfOtherKeyAsync(repository, key, cancel) is { } misfit)
            {
                var subject = new RegionKeyFile(keyFile).Exists ? $"The key in {keyFile}" : $"{keyFile} does not exist, and a new key";
                throw new RefusalException(
                    $"{subject} opens no backup in {record.Store}, such as {misfit}. "
                        + "Nothing was changed. Give the key of these backups with --region-key, or choose an empty folder or prefix."
                );
            }

            await WriteAndReadProbeAsync(repository, key, cancel);
            if (record.IsMarked)
            {
                FolderRepository.Mark(record.Store);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new RefusalException($"The backup repository can't be used: {error.Message}", inner: error);
        }
    }

    // Returns the id of a backup that needs another region key. Returns null if the key fits at least one backup,
    // because earlier releases let people change the key. Only backups whose root of trust is a file need the key.
    private static async Task<string?> FindBackupOfOtherKeyAsync(IBackupRepository repository, byte[] key, CancellationToken cancel)
    {
        string? idWithOtherKey = null;
        IOException? readFailure = null;
        var files = await repository.ListAsync(withVersions: false, cancel);
        foreach (var id in RegionUpload.IdsIn(files.OrderByDescending(file => file.Written), BackupManifest.Ending))
        {
            BackupManifest? manifest = null;
            try
            {
                manifest = await BackupManifest.ReadAsync(repository, id, cancel);
                if (manifest.CheckRootKey(key) || manifest.RegionKeyId == BackupManifest.KeyIdOf(key))
                {
                    return null;
                }
            }
            catch (DamagedManifestException)
            {
                idWithOtherKey ??= manifest is null ? null : id; // Only a manifest that was parsed shows a wrong key.
            }
            catch (IOException failed)
            {
                readFailure = failed;
            }
        }

        // After a read failure, the answer is unknown: the key may fit the manifest that could not be read.
        return readFailure is null ? idWithOtherKey : throw readFailure;
    }

    private static async Task WriteAndReadProbeAsync(IBackupRepository repository, byte[] key, CancellationToken cancel)
    {
        var id = $"backup-{ResourceName.Generate()}";
        var secret = RandomNumberGenerator.GetBytes(ProbeBytes);
        var entry = new BackupEntry(id, Account: "", EndpointRecord.DefaultRegion, ClusterId.New().Value, HsmType: "", "FIPS", BackupState.Creating, default)
        {
            Hsm = HsmId.New().Value,
        };
        var name = $"probe-{ResourceName.Generate()}";
        try
        {
            await repository.UploadAsync(name, BackupManifest.Of(entry, secret, key).ToJson(), cancel);
            BackupManifest.Parse(await repository.ReadSmallAsync(name, version: null, cancel), id).CheckRootKey(key);
        }
        finally
        {
            // If the repository keeps the probe, `strongroom backup prune` deletes it.
            await repository.DeleteAsync(name, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
