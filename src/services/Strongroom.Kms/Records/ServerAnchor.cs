using Strongroom.Store;
using Strongroom.Store.Anchors;

namespace Strongroom.Kms.Records;

/// <summary>The file in which a KMS server remembers the newest head of its records.</summary>
public static class ServerAnchor
{
    /// <summary>Creates an empty anchor for restored records, which admins accept with the restored cluster.</summary>
    public static void Create(string path, ReadOnlySpan<byte> instanceKey, string cluster)
    {
        using var key = RecordOpening.DeriveAnchorKey(instanceKey);
        File.Delete(path); // An interrupted run may have left one.
        RecordOpening.CreateAnchor(path, key, new StoreClusterId(cluster));
    }

    /// <exception cref="StoreDamagedException">The server's next start could not open the file.</exception>
    public static void Check(string path, ReadOnlySpan<byte> instanceKey, string cluster)
    {
        using var key = RecordOpening.DeriveAnchorKey(instanceKey);
        Anchor.Open(path, key, new StoreClusterId(cluster), RecordOpening.Server).Dispose();
    }
}
