using Strongroom.Store;
using Strongroom.Store.Heads;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Backups;

/// <summary>Finds out how new a backup is. The backup's key authenticates each page, so the heads' positions can be trusted without opening the heads.</summary>
internal static class BackupInspection
{
    /// <param name="ownRoot">This HSM's root key. It is used if there is neither a passphrase nor a key file.</param>
    /// <returns>Null if the secret does not open the backup.</returns>
    public static async Task<InspectBackupReply?> RunAsync(InspectBackupRequest request, RootKey ownRoot, CancellationToken cancel)
    {
        var isOpeningRoot = false; // Tells the catch block whether the key file or the backup has failed.
        try
        {
            using var reader = BackupReader.Open(request.Path);
            isOpeningRoot = true;
            var header = reader.Header;
            var usesOwnRoot = request.Passphrase.IsEmpty && request.RootKeyFile.Length == 0;
            using var otherRoot = usesOwnRoot
                ? null
                : await RootOfTrust.OpenElsewhereAsync(header.RootOfTrust, reader.Opener, header.Hsm, request.Passphrase, request.RootKeyFile, cancel);
            var root = usesOwnRoot ? ownRoot : otherRoot;
            using var seal = root is null ? null : reader.TryOpen(root);
            isOpeningRoot = false;
            if (seal is null)
            {
                return null;
            }

            foreach (var item in reader.PresentItems)
            {
                reader.OpenItem(seal, item).Dispose(); // Throws if the item was changed.
            }

            var cluster = await FindHeadAsync(reader.ReadAsync(seal, BackupSeal.Page, cancel));
            var kms = reader.Header.HasKms ? await FindHeadAsync(reader.ReadAsync(seal, BackupSeal.KmsPage, cancel)) : default;
            return new InspectBackupReply(Damage: "", cluster.Epoch, cluster.Sequence, kms.Sequence);
        }
        catch (StateException failed) when (isOpeningRoot)
        {
            // An unreadable key file is the caller's error, not damage of the backup.
            throw new IdentityException(failed.Message);
        }
        catch (StateException failed)
        {
            return new InspectBackupReply(Damage: ProtocolText.Cut(failed.Message), Epoch: 0, Sequence: 0, KmsSequence: 0);
        }
    }

    // Returns the position of the store's head record. It reads all pages, so that damage after the head is found too.
    private static async Task<HeadPosition> FindHeadAsync(IAsyncEnumerable<IReadOnlyList<StoredRecord>> pages)
    {
        var position = default(HeadPosition);
        await foreach (var head in pages.SelectMany(page => page).Where(record => record.Path == Head.Path))
        {
            position = new(Sealer.EpochOf(head.Value), Sealer.VersionOf(head.Value));
        }

        return position;
    }
}
