using Strongroom.Store;

namespace Strongroom.Kms.Records;

/// <summary>The anchor of a new server whose records come from a backup. The admins accept these records together with the restored cluster.</summary>
public static class RestoredAnchor
{
    public static void Create(string path, ReadOnlySpan<byte> instanceKey, string cluster)
    {
        using var key = RecordOpening.DeriveAnchorKey(instanceKey);
        File.Delete(path); // from an interrupted run
        RecordOpening.CreateAnchor(path, key, new StoreClusterId(cluster));
    }
}
