using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsState;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.ClusterKeyRotation;

/// <summary>Checks the keys in a copy of the store. They are encrypted a second time, so a record can open although its key does not.</summary>
/// <param name="keys">The cluster keys that belong to the copy.</param>
public sealed class CopiedKeys(ClusterKeys keys) : IDisposable
{
    private readonly SealedKeys _objects = new(keys);
    private readonly Sealer _kms = new(keys, KeyTokenSecrets.SealingPurpose);

    /// <summary>Tries to decrypt the object key or KMS secret in a record. True if the record has neither.</summary>
    public bool CanDecryptSecret(string path, ReadOnlyMemory<byte> content)
    {
        try
        {
            if (path.StartsWith(ObjectRecord.Prefix, StringComparison.Ordinal) && ObjectRecord.Read(path, content) is { Sealed: not null } item)
            {
                _objects.CheckDecryptable(item);
            }
            else if (path.StartsWith(KmsRecords.Prefix, StringComparison.Ordinal) && KmsRecords.Read(path, content) is KmsSecret secret)
            {
                _kms.OpenSecret(path, secret.Sealed).Dispose();
            }

            return true;
        }
        catch (Exception failure) when (failure is FormatException or UnknownEpochException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        _objects.Dispose();
        _kms.Dispose();
    }
}
