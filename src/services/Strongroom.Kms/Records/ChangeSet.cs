using System.Text.Json;
using Strongroom.Aws.Records;
using Strongroom.Kms.Kmip;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Kms.Records;

/// <summary>One operation's writes, committed atomically and only if the records read here are unchanged.</summary>
internal sealed class ChangeSet(KmsState state, ISealedView view, ulong oldestEpoch)
{
    private readonly List<Change> _changes = [];

    public IReadOnlyList<Change> Changes => _changes;

    /// <summary>The newest state. If a change depends on a record, read the record with the methods of this class.</summary>
    public KmsState State => state;

    /// <summary>Returns the stored key, or null. It keeps expired material, so a wrong clock can't delete it.</summary>
    public KeyRecord? Key(KeyName name) => Has(name.Path) ? state.StoredKey(name) : null;

    /// <summary>Returns the newest version of a key, if it still exists and has the needed state.</summary>
    public KeyRecord RequireKey(KeyRecord key, KeyNeed need)
    {
        var newest = Key(key.Name) ?? throw KmsErrors.NoKey(key.Arn);
        KeyStates.Require(newest, need);
        return newest;
    }

    public AliasRecord? Alias(string region, string account, string name) =>
        Has(AliasRecord.PathOf(region, account, name)) ? state.Alias(region, account, name) : null;

    public GrantRecord? Grant(KeyName key, string id) => state.GrantsOf(key).ById.TryGetValue(id, out var grant) && Has(grant.Path) ? grant : null;

    public KeyStoreRecord? Store(KeyName name) => Has(KeyStoreRecord.PathOf(name)) ? state.Store(name) : null;

    /// <summary>Returns the deployment's records as they are now.</summary>
    public StoredDeployment Deployment()
    {
        _ = view.Version(DeploymentHead.Path); // Reading the version makes the commit depend on it.
        return state.Deployment;
    }

    /// <summary>Writes records of the deployment. Its head must change with them.</summary>
    public void Put(DeploymentHead head, IEnumerable<RecordWrite> writes)
    {
        Put(DeploymentHead.Path, JsonSerializer.SerializeToUtf8Bytes(head, RecordJson.Default.DeploymentHead));
        foreach (var write in writes)
        {
            var path = DeploymentHead.Prefix + write.Path;
            _changes.Add(write.Content is { } content ? Change.Put(path, content) : Change.Delete(path));
        }
    }

    /// <exception cref="AwsException">The key has new material of an old epoch, whose domain key the HSMs may destroy. The client retries.</exception>
    public void Put(KeyRecord key)
    {
        if (oldestEpoch > 0 && key.Store is null && key.Materials.Any(IsNewButOfOldEpoch))
        {
            throw KmsErrors.Unavailable("the HSMs have just changed the key under which they seal key material");
        }

        Put(key.Name.Path, JsonSerializer.SerializeToUtf8Bytes(key, RecordJson.Compact.KeyRecord));

        bool IsNewButOfOldEpoch(Material material) => material.HasToken && Sealer.EpochOf(material.Token) < oldestEpoch && !IsStored(material.Token);

        bool IsStored(byte[] token) => state.StoredKey(key.Name) is { } stored && stored.Materials.Any(old => old.Token.AsSpan().SequenceEqual(token));
    }

    public void Put(AliasRecord alias) => Put(alias.Path, JsonSerializer.SerializeToUtf8Bytes(alias, RecordJson.Default.AliasRecord));

    public void Put(GrantRecord grant) => Put(grant.Path, JsonSerializer.SerializeToUtf8Bytes(grant, RecordJson.Default.GrantRecord));

    public void Put(KeyStoreRecord store) => Put(store.Path, JsonSerializer.SerializeToUtf8Bytes(store, RecordJson.Default.KeyStoreRecord));

    public void Put(KeyName key, LastUse use) => Put(LastUse.PathOf(key), JsonSerializer.SerializeToUtf8Bytes(use, RecordJson.Default.LastUse));

    public KmipClient? KmipClient(string path) => Has(path) ? state.Kmip.Client(path) : null;

    public KmipObject? KmipObject(string id) => Has(Kmip.KmipObject.PathOf(id)) ? state.Kmip.Object(id) : null;

    public void Put(KmipClient client) => Put(client.Path, JsonSerializer.SerializeToUtf8Bytes(client, RecordJson.Default.KmipClient));

    public void Put(KmipObject stored) => Put(stored.Path, JsonSerializer.SerializeToUtf8Bytes(stored, RecordJson.Default.KmipObject));

    public bool Has(string path) => view.Version(path) is not null;

    /// <summary>Writes a record of any kind except for those of the deployment and of KMIP.</summary>
    public void Put(string path, object record)
    {
        switch (record)
        {
            case KeyRecord key:
                Put(key);
                break;
            case LastUse use:
                Put(KeyName.OfPath(path), use);
                break;
            case AliasRecord alias:
                Put(alias);
                break;
            case GrantRecord grant:
                Put(grant);
                break;
            case KeyStoreRecord store:
                Put(store);
                break;
            default:
                throw KmsErrors.Invalid($"{path} can't be restored by itself.");
        }
    }

    public void Delete(string path) => _changes.Add(Change.Delete(path));

    public void Put(string path, byte[] content) => _changes.Add(Change.Put(path, content));
}
