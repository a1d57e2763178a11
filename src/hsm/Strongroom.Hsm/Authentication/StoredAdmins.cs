using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Users;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Authentication;

/// <summary>The admins in a store that no module uses.</summary>
public static class StoredAdmins
{
    /// <summary>
    /// Predicts whether these admins can accept the store. The result must not permit anything: the records may be old, and admins with a second factor
    /// are counted without a check. Wrong passwords are not counted, so the caller must limit the attempts.
    /// </summary>
    /// <exception cref="StoreException">These keys don't open the store.</exception>
    public static async Task<Outcome> CheckAsync(IStore store, ClusterKeys keys, IReadOnlyList<AdminCredential> credentials, CancellationToken cancel)
    {
        // Records under an unknown key would be skipped, and a right password would seem wrong.
        if (!keys.Has((await SealedStore.PeekHeadAsync(store, cancel)).Position.Epoch))
        {
            throw new StoreException("this HSM does not have the newest key of the store");
        }

        QuorumSettings quorum = await ReadAsync(QuorumRecord.Path) is { } settings ? QuorumRecord.Read(settings) : QuorumSettings.Initial;
        int adminCount = credentials.DistinctBy(given => given.Name, StringComparer.OrdinalIgnoreCase).Count();
        if (adminCount < quorum.Quorum)
        {
            return AdminRefusals.TooFewToAccept(quorum.Quorum);
        }

        foreach ((int index, AdminCredential credential) in credentials.Index())
        {
            if (await FindAsync(credential.Name) is not { Locked: false } admin)
            {
                return AdminRefusals.WrongAdmin(index);
            }

            if (!admin.MultiFactor && !await PasswordHash.VerifyAsync(credential.Password, admin.PasswordHash, cancel))
            {
                return AdminRefusals.WrongAdmin(index);
            }
        }

        return Outcome.Ok;

        async Task<UserRecord?> FindAsync(string typed)
        {
            Outcome<string> name = UserNames.Normalize(typed);
            if (!name.IsOk)
            {
                return null;
            }

            string path = UserRecord.PathOf(Role.Admin, name.Value);
            return await ReadAsync(path) is { } content ? UserRecord.Read(path, content) : null;
        }

        async Task<ReadOnlyMemory<byte>?> ReadAsync(string path) =>
            (await SealedStore.PeekAsync(store, keys, path, cancel)).Where(record => record.Path == path).Select(record => record.Content).FirstOrDefault();
    }
}
