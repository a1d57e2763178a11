using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Users;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Cluster;

/// <summary>Recognizes the records of a cluster that nobody has initialized or activated.</summary>
public static class UnusedCluster
{
    /// <summary>Whether the records show an unused cluster: one without activated users or a certificate.</summary>
    /// <exception cref="StoreDamagedException">The records are incomplete, or are encrypted under other keys.</exception>
    public static async Task<bool> MatchesAsync(IReadOnlyList<StoredRecord> records, ClusterKeys keys, CancellationToken cancel)
    {
        await StoreCopy.VerifyAsync(AsyncEnumerable.Repeat(records, 1), keys, cancel);
        return records.All(IsUntouched);

        bool IsUntouched(StoredRecord record)
        {
            if (record.Path.StartsWith(UserRecord.Prefix, StringComparison.Ordinal))
            {
                return UserRecord.Read(record.Path, Open(record)).Role == Role.UnactivatedAdmin;
            }

            bool hasCertificate = record.Path == CertificateRecord.Path && CertificateRecord.Read(Open(record)).Certificate.Length > 0;
            return !hasCertificate;
        }

        ReadOnlyMemory<byte> Open(StoredRecord record) => SealedStore.Open(keys, record.Path, record.Value);
    }
}
