using Strongroom.Audit;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Audit;

// Finds keys that earlier releases may have used with an IV of zeros. With CKM_AES_GCM, 12 zero bytes ask the HSM to generate the IV, but
// earlier releases used them as the IV. The log contains the keys but not the IVs.
internal static class EarlierGcmKeys
{
    private const int MaxKeys = 10_000;

    /// <summary>Returns the keys that encrypted or wrapped with CKM_AES_GCM, and the time of the last use.</summary>
    public static IReadOnlyDictionary<ulong, DateTimeOffset> Read(string directory, CancellationToken cancel)
    {
        var keys = new Dictionary<ulong, DateTimeOffset>();
        foreach (var e in SegmentEntries.Of(directory).Select(entry => entry.Event))
        {
            cancel.ThrowIfCancellationRequested();
            if (e.Operation == AuditOperation.Start && e.Detail.Length > 0)
            {
                break; // Only later releases log their version at the start. Their events don't matter here.
            }

            if (e is not { Mechanism: (uint)Ckm.AesGcm, Result: 0, Key: { } key })
            {
                continue;
            }

            bool encrypts = e.Operation is AuditOperation.Encrypt or AuditOperation.WrapKey;
            if (encrypts && (keys.Count < MaxKeys || keys.ContainsKey(key)))
            {
                keys[key] = e.Time;
            }
        }

        return keys;
    }
}
