using Strongroom.HsmHost.Lifecycle;
using Strongroom.Store;
using Strongroom.Store.Heads;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Backups;

/// <summary>Finds out how new a backup is. The backup's key authenticates each page, so the heads' positions can be trusted without opening the heads.</summary>
internal static class BackupInspection
{
    /// <param name="own">This HSM's root key. It is used if there is neither a passphrase nor a key file.</param>
    /// <returns>Null if the secret does not open the backup.</returns>
    public static async Task<InspectBackupReply?> RunAsync(InspectBackupRequest request, RootKey own, CancellationToken cancel)
    {
        var isOpening = false;
        try
        {
            using var reader = BackupReader.Open(request.Path);
            isOpening = true;
            var isOwn = request.Passphrase.IsEmpty && request.RootKeyFile.Length == 0;
            using var theirs = isOwn
                ? null
                : await RootOfTrust.OpenElsewhereAsync(
                    reader.Header.RootOfTrust,
                    reader.Opener,
                    reader.Header.Hsm,
                    request.Passphrase,
                    request.RootKeyFile,
                    cancel
                );
            using var seal = (isOwn ? own : theirs) is { } root ? reader.TryOpen(root) : null;
            isOpening = false;
            if (seal is null)
            {
                return null;
            }

            foreach (var item in reader.Header.HasTokenKeys ? [.. BackupReader.Items, BackupReader.TokenKeys] : BackupReader.Items)
            {
                reader.Item(seal, item).Dispose();
            }

            var cluster = await FindHeadAsync(reader.ReadAsync(seal, BackupSeal.Page, cancel));
            var kms = reader.Header.HasKms ? await FindHeadAsync(reader.ReadAsync(seal, BackupSeal.KmsPage, cancel)) : default;
            return new InspectBackupReply("", cluster.Epoch, cluster.Sequence, kms.Sequence);
        }
        catch (StateException failed)
        {
            // A key file that can't be read says nothing about the backup.
            return isOpening ? throw new IdentityException(failed.Message) : new InspectBackupReply(StepRunner.Shorten(failed.Message), 0, 0, 0);
        }
    }

    // Reads all pages, so that damage after the head is found too.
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
