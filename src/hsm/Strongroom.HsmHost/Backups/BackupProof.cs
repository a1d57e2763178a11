using System.Text;
using Strongroom.Store.Heads;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Backups;

/// <summary>
/// The heads that a backup contains, encrypted under the cluster key of their epoch. The backup's card carries it. Unlike the backup itself, every HSM
/// of the cluster can authenticate it.
/// </summary>
/// <param name="Kms">The default value if the backup has no KMS.</param>
internal sealed record BackupProof(HeadId Cluster, HeadId Kms)
{
    private const string Purpose = "backup proof";

    /// <returns>Null if the proof is forged, or is not of the present epoch.</returns>
    public static BackupProof? Open(ClusterKeys keys, ReadOnlyMemory<byte> proof)
    {
        using var sealer = new Sealer(keys, Purpose);
        try
        {
            if (Sealer.EpochOf(proof) != keys.CurrentEpoch)
            {
                return null;
            }

            var text = Encoding.ASCII.GetString(sealer.Open(Purpose, proof).Content);
            var heads = Array.ConvertAll(text.Split(' '), HeadId.Parse);
            return heads is [{ } cluster, { } kms] ? new(cluster, kms) : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    public byte[] Seal(ClusterKeys keys)
    {
        using var sealer = new Sealer(keys, Purpose);
        return sealer.Seal(Cluster.Position.Epoch, Purpose, Cluster.Position.Sequence, Encoding.ASCII.GetBytes($"{Cluster} {Kms}"));
    }
}
