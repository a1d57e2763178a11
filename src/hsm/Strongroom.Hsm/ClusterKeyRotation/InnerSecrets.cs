using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Membership;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.ClusterKeyRotation;

/// <summary>
/// The secrets that are encrypted a second time inside their records. A change of a record keeps them as they are, so they can be of an older
/// epoch than the record. Both methods must list every such secret. Otherwise it is lost when its cluster key is destroyed.
/// </summary>
internal sealed class InnerSecrets(ClusterKeys keys, SealedKeys sealedKeys)
{
    /// <inheritdoc cref="IRecordConsumer.EpochNeededBy"/>
    public static ulong EpochNeededBy(object? prepared, ulong sealedUnder) =>
        prepared switch
        {
            HsmObject { Sealed: { } key } => OlderEpoch(key, sealedUnder),
            ClusterCertificate certificate => OlderEpoch(certificate.SealedKey, sealedUnder),
            NextKeyRecord next => OlderEpoch(next.SealedKey, sealedUnder),
            KmsSecret secret => OlderEpoch(secret.Sealed, sealedUnder),
            RotationRecord rotation => OlderEpoch(rotation.Lasting, sealedUnder),
            EpochKey => ulong.MaxValue, // Never re-encrypted: HSMs with only the old key must read it. OldKeys deletes it.
            _ => sealedUnder,
        };

    /// <summary>Returns the content of a record, with its secret encrypted under the current epoch.</summary>
    public ReadOnlyMemory<byte> Reseal(RecordChange record) =>
        record.Prepared switch
        {
            // The record has no inner secret, or one that already uses the current epoch.
            _ when EpochNeededBy(record.Prepared, ulong.MaxValue) >= keys.CurrentEpoch => record.Content!.Value,
            HsmObject item => ObjectRecord.Write(sealedKeys.Reseal(item)),
            ClusterCertificate certificate => CertificateRecord.Write(certificate with { SealedKey = ResealTlsKey(certificate.SealedKey) }),
            NextKeyRecord next => new NextKeyRecord(ResealTlsKey(next.SealedKey)).Write(),
            KmsSecret secret => KmsRecords.Write(secret with { Sealed = Reseal(KeyTokenSecrets.SealingPurpose, record.Path, secret.Sealed) }),
            RotationRecord rotation => (rotation with { Lasting = Reseal(LastingKeys.SealingPurpose, record.Path, rotation.Lasting) }).Write(),
            _ => throw new InvalidOperationException($"The secret in {record.Path} can't be encrypted again."),
        };

    private static ulong OlderEpoch(ReadOnlyMemory<byte> secret, ulong epoch)
    {
        try
        {
            return Math.Min(Sealer.EpochOf(secret), epoch);
        }
        catch (FormatException)
        {
            return epoch; // The secret is damaged. Using it will fail, but the rest of the store must stay usable.
        }
    }

    private byte[] ResealTlsKey(ReadOnlyMemory<byte> key) => Reseal(ClusterCertificate.SealingPurpose, ClusterCertificate.SealedName, key);

    private byte[] Reseal(string purpose, string name, ReadOnlyMemory<byte> secret)
    {
        using var sealer = new Sealer(keys, purpose);
        return sealer.Reseal(name, secret);
    }
}
