using System.Security.Cryptography;
using System.Text;
using Strongroom.Store;

namespace Strongroom.HsmHost.Identity;

/// <summary>
/// The encrypted item that completes the creation of a cluster on this HSM. It contains the cluster's id and the digests of the HSM's
/// public files, so that the HSM detects if one of them is replaced.
/// Its content is [3, SHA-256 of each public file, cluster id]. A file that does not exist yet has the digest of the empty string. Earlier
/// versions wrote [1, cluster id], and [2, SHA-256 of cluster.crt, SHA-256 of customerCA.crt, cluster id].
/// </summary>
/// <param name="Digests">The digests of the public files. Items from earlier versions have fewer of them.</param>
internal sealed record CreationItem(StoreClusterId Cluster, IReadOnlyList<byte[]> Digests)
{
    public const string Name = "cluster.sealed";

    private const byte FormatVersion = 3;
    private const int DigestSize = SHA256.HashSizeInBytes;

    // The cluster's certificate and the customer's CA. They are added when the cluster is initialised.
    private const int InitializationFiles = 2;

    private static readonly string[] PublicFiles =
    [
        ClusterIdentity.CertificateItem,
        ClusterIdentity.AnchorItem,
        ClusterIdentity.CsrItem,
        ClusterIdentity.HsmCertificateItem,
        HardwareIdentity.RequestItem,
        HardwareIdentity.OwnerItem,
        HardwareIdentity.ManufacturerItem,
    ];

    /// <summary>Whether the cluster already had its certificate when this item was written.</summary>
    public bool HasClusterCertificate => Digests.Count > 0 && !Digests[0].AsSpan().SequenceEqual(SHA256.HashData([]));

    /// <summary>Whether the item contains the digests of all public files.</summary>
    public bool HasAllDigests => Digests.Count == PublicFiles.Length;

    public static void Write(StateDirectory state, RootKey root, StoreClusterId cluster)
    {
        var digests = PublicFiles.SelectMany(file => DigestOf(state, file));
        state.WriteSealed(root, Name, [FormatVersion, .. digests, .. Encoding.ASCII.GetBytes(cluster.Value)]);
    }

    /// <exception cref="StateException">The item is missing or was changed.</exception>
    public static CreationItem Read(StateDirectory state, RootKey root)
    {
        using var item = state.ReadSealed(root, Name);
        var digestCount = item.Span[0] switch // The first byte is the format. Earlier formats have fewer digests.
        {
            FormatVersion => PublicFiles.Length,
            2 => InitializationFiles,
            1 => 0,
            _ => throw new StateException($"{state.File(Name)} has a format of another version"),
        };
        var digestsEnd = 1 + (digestCount * DigestSize);
        var digests = item.Span[1..digestsEnd].ToArray().Chunk(DigestSize).ToArray();
        var cluster = new StoreClusterId(Encoding.ASCII.GetString(item.Span[digestsEnd..]));
        return new CreationItem(cluster, digests);
    }

    /// <summary>Checks that the public files are those that this HSM wrote.</summary>
    /// <param name="renewed">The files that a renewal has replaced since the item was written.</param>
    /// <exception cref="StateException">A file is missing or was changed.</exception>
    public void RequireSameFiles(StateDirectory state, string[] renewed)
    {
        // Before the cluster is initialised, the first files (its certificate and the CA) do not exist yet.
        for (var i = HasClusterCertificate ? 0 : InitializationFiles; i < Digests.Count; i++)
        {
            if (renewed.Contains(PublicFiles[i]))
            {
                continue;
            }

            if (!state.Has(PublicFiles[i]))
            {
                throw new StateException($"{state.File(PublicFiles[i])} is missing");
            }

            if (!DigestOf(state, PublicFiles[i]).AsSpan().SequenceEqual(Digests[i]))
            {
                throw new StateException($"{state.File(PublicFiles[i])} was changed: it is not what this HSM wrote there");
            }
        }
    }

    private static byte[] DigestOf(StateDirectory state, string file) => SHA256.HashData(Encoding.UTF8.GetBytes(state.ReadText(file)));
}
