using System.Security.Cryptography;
using System.Text.Json;
using Strongroom.Hsm;
using Strongroom.HsmHost.Clusters;
using Strongroom.Store;

namespace Strongroom.HsmHost.Backups;

/// <summary>The KMS to back up with the cluster that has its keys. It keeps serving during the backup.</summary>
/// <param name="Location">The location of the KMS's records, in the same format as a store in hsm.json. Empty if the backup gets only files.</param>
/// <param name="Files">The other files of the KMS, and the deployment's settings.</param>
internal sealed record KmsSource(string Location, WireBackupFile[] Files)
{
    /// <summary>Whether the backup contains a KMS, and not only settings.</summary>
    public bool HasKms => Location.Length > 0;

    /// <exception cref="StateException">A file or the records can't be read.</exception>
    public async Task WriteAsync(BackupWriter writer, CancellationToken cancel)
    {
        // Copy the files, which include the anchor, before the records. An anchor that is older than the records is
        // accepted, as after a crash. With a newer anchor, the records would be refused.
        foreach (var file in Files)
        {
            var content = await File.ReadAllBytesAsync(file.Path, cancel);
            writer.WriteFile(file.Name, content);
            CryptographicOperations.ZeroMemory(content);
        }

        if (!HasKms)
        {
            return;
        }

        try
        {
            var location = new StoreLocation(Location);
            if (!await location.ExistsAsync(cancel))
            {
                // A KMS has no records before it first serves. These files show that it has served.
                var hasServed = Files.Any(file => Path.GetFileName(file.Name) is "anchor" or "had-records.json");
                if (hasServed)
                {
                    throw new StateException($"the KMS's records are missing from {location.Name}");
                }

                return;
            }

            await using var store = await location.OpenAsync(cancel);
            await StoreCopy.ReadAsync(store, page => Task.Run(() => writer.WriteRecords(page, BackupSeal.KmsPage), cancel), cancel);
        }
        catch (StoreException failed)
        {
            throw new StateException($"the KMS's records can't be copied: {failed.Message}", failed);
        }
    }

    /// <summary>Decrypts every record and every key token of the KMS in the complete file, to verify it.</summary>
    /// <param name="unusable">Receives the paths of the keys that the HSM can't use.</param>
    /// <returns>The number of records.</returns>
    /// <exception cref="StateException">The KMS did not write these records.</exception>
    public static async Task<ulong> VerifyAsync(BackupReader reader, BackupSeal seal, Module module, List<string> unusable, CancellationToken cancel)
    {
        if (!await reader.ReadAsync(seal, BackupSeal.KmsPage, cancel).AnyAsync(cancel))
        {
            return 0;
        }

        using var keys = module.KeyTokens.DeriveRecordKeys() ?? throw new StateException("the cluster lacks the secret that opens the KMS's records");
        try
        {
            var pages = reader.ReadAsync(seal, BackupSeal.KmsPage, cancel);
            var verified = await StoreCopy.VerifyAsync(pages, keys, NoteIfUnusable, cancel);
            return verified.Records;
        }
        catch (Exception damaged) when (damaged is StoreException or JsonException)
        {
            // Leave out the inner exception: a StoreException there would mean that the copy can be tried again.
            throw new StateException($"the KMS's records are damaged: {damaged.Message}");
        }

        void NoteIfUnusable(string path, byte[] content)
        {
            if (!KmsKeyRecord.IsUsable(path, content, module.KeyTokens.CanOpen))
            {
                unusable.Add(path);
            }
        }
    }
}
