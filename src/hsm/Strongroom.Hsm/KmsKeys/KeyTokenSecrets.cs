using Strongroom.Hsm.KmsState;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>
/// The secrets for key tokens: the domain keys, and one secret that never changes and that the cluster stores encrypted. The epochs of key
/// tokens are independent of the cluster's own epochs.
/// </summary>
internal sealed class KeyTokenSecrets(KmsView view, ClusterKeys cluster, ITokenKeyFile file) : IDisposable
{
    public const string SealingPurpose = "kms secret";
    private const int Length = ClusterKeys.KeyLength;

    private readonly Sealer _sealer = new(cluster, SealingPurpose);
    private readonly Lock _opening = new();

    // Written under the lock. If a reader finds null, it must open the secrets first.
    private volatile SecretBuffer? _lasting;

    /// <summary>The domain keys.</summary>
    public KeyTokenKeys Epochs { get; } = new(cluster.Cluster, file);

    /// <summary>Generates the secret that never changes, if the cluster has none yet.</summary>
    public IEnumerable<Change> Generate()
    {
        if (view.Secrets.ContainsKey(0)) // number 0 is the secret that never changes
        {
            return [];
        }

        string path = KmsRecords.PathOfSecret(0);
        using SecretBuffer secret = SecretBuffer.Random(Length);
        return [Change.Put(path, KmsRecords.Write(new KmsSecret(Epoch: 0, _sealer.Seal(path, version: 0, secret.Span))))];
    }

    /// <summary>Decrypts the secret that never changes. Fast if it is already in memory.</summary>
    /// <returns>False if the cluster has no secrets, because no KMS server was ever enrolled.</returns>
    public bool TryLoad()
    {
        if (_lasting is null && view.Secrets.TryGetValue(0, out KmsSecret? lasting))
        {
            lock (_opening)
            {
                _lasting ??= Open(lasting);
            }
        }

        return _lasting is not null;
    }

    /// <summary>Encrypts a key token under the newest domain key that every HSM has.</summary>
    public byte[] Seal(string id, ReadOnlySpan<byte> token) => Epochs.Tokens.Seal(view.SealingEpoch, id, version: 0, token);

    /// <summary>Encrypts the data of an import that is not complete.</summary>
    public byte[] SealImport(string id, ReadOnlySpan<byte> data) => Epochs.Imports.Seal(view.SealingEpoch, id, version: 0, data);

    /// <summary>Derives a key, which is always the same for one purpose. The caller must dispose it.</summary>
    public SecretBuffer Derive(string purpose)
    {
        SecretBuffer lasting = _lasting ?? throw new InvalidOperationException("Call Follow first.");
        byte[] info = System.Text.Encoding.ASCII.GetBytes($"strongroom kms v1\0{purpose}");
        return Hkdf.DeriveKey(lasting.Span, default, info, Length);
    }

    /// <summary>Decrypts a secret from the store. The caller must dispose it.</summary>
    public SecretBuffer Open(KmsSecret secret) => _sealer.OpenSecret(KmsRecords.PathOfSecret(secret.Epoch), secret.Sealed);

    public void Dispose()
    {
        Epochs.Dispose();
        _lasting?.Dispose();
        _sealer.Dispose();
    }
}
