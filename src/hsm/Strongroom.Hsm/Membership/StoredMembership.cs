using Strongroom.Store;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// The membership records of a store, read before the store is opened. An HSM needs them if it does not have the newest cluster key yet, or
/// when it joins.
/// </summary>
/// <param name="Members">The members whose records can be read.</param>
/// <param name="Epochs">The keys of the epochs, oldest first.</param>
/// <param name="Certificate">Null if it can't be read yet.</param>
public sealed record StoredMembership(IReadOnlyList<Member> Members, IReadOnlyList<EpochKey> Epochs, ClusterCertificate? Certificate)
{
    /// <exception cref="StoreException">The store can't be read, or its records have a newer format than this program knows.</exception>
    public static async Task<StoredMembership> ReadAsync(IStore store, ClusterKeys keys, CancellationToken cancel)
    {
        // Read the format record first: FormRecord.Read throws if this program is too old for the other records.
        foreach (RecordChange form in await SealedStore.PeekAsync(store, keys, FormRecord.Path, cancel))
        {
            _ = FormRecord.Read(form.Content!.Value);
        }

        IReadOnlyList<RecordChange> members = await SealedStore.PeekAsync(store, keys, MemberRecord.Prefix, cancel);
        IReadOnlyList<RecordChange> epochs = await SealedStore.PeekAsync(store, keys, EpochRecord.Prefix, cancel);
        IReadOnlyList<RecordChange> certificate = await SealedStore.PeekAsync(store, keys, CertificateRecord.Path, cancel);
        return new StoredMembership(
            [.. members.Select(record => MemberRecord.Read(record.Path, record.Content!.Value))],
            [.. epochs.Select(record => EpochRecord.Read(record.Path, record.Content!.Value))],
            certificate is [var only] ? CertificateRecord.Read(only.Content!.Value) : null
        );
    }
}
