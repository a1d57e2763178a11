using System.Collections.Concurrent;
using System.Collections.Immutable;
using Strongroom.Kms.Kmip;
using Strongroom.Store.Commits;
using Strongroom.Store.Heads;

namespace Strongroom.Kms.Records;

/// <summary>All records in memory, where operations look them up. Only the thread that applies commits changes this object. All threads read it.</summary>
internal sealed class KmsState(TimeProvider time) : IRecordConsumer
{
    private static readonly ImmutableSortedSet<string> NoAliases = [];

    private readonly ConcurrentDictionary<string, ulong> _secretVersions = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<KeyName, KeyGrants> _grants = new();
    private readonly ConcurrentDictionary<(string Region, string Retirer), OrderedNames> _retirable = new();
    private readonly ConcurrentDictionary<(string Region, string Account), AccountIndex> _accounts = new();
    private readonly ConcurrentDictionary<KeyName, LastUse> _uses = new();
    private readonly ConcurrentDictionary<KeyName, KeyStoreRecord> _stores = new();
    private readonly ConcurrentDictionary<string, bool> _regions = new(StringComparer.Ordinal); // that have had a key

    // These three are replaced only before the first record arrives.
    private ConcurrentDictionary<KeyName, KnownKey> _keys = new();
    private ConcurrentDictionary<string, AliasRecord> _aliases = new(); // by path
    private ConcurrentDictionary<KeyName, ImmutableSortedSet<string>> _aliasesOfKeys = new();

    public KmipIndex Kmip { get; } = new();

    public LastChange LastChange { get; } = new();

    /// <summary>All keys as they are stored, including imported material that has expired.</summary>
    public IEnumerable<KnownKey> Keys => _accounts.Values.SelectMany(account => account.Keys.Copy());

    /// <summary>Counts the keys. Unlike <see cref="Keys"/>, this copies nothing.</summary>
    public int KeyCount => _keys.Count;

    /// <summary>Returns a key as it is now, without imported material that has expired.</summary>
    public KnownKey? Key(KeyName name) => _keys.GetValueOrDefault(name)?.WithoutExpired(time);

    public KnownKey WithoutExpired(KnownKey key) => key.WithoutExpired(time);

    /// <summary>Returns a key as it is stored, including imported material that has expired.</summary>
    public KeyRecord? StoredKey(KeyName name) => _keys.GetValueOrDefault(name)?.Record;

    /// <summary>Returns a key with this id, of any account and region.</summary>
    public KeyRecord? AnyKey(string id) => _regions.Keys.Select(region => StoredKey(new KeyName(region, id))).FirstOrDefault(key => key is not null);

    /// <param name="name">An id, an alias, or the ARN of either.</param>
    public bool HasKeyInAnyAccount(string name)
    {
        var resource = name.Split(':', 6)[^1]; // The sixth field of an ARN is alias/NAME or key/ID.
        var keyId = resource.Split('/')[^1];
        return _aliases.Values.Any(alias => alias.Name == resource) || AnyKey(keyId) is not null;
    }

    /// <summary>Returns the names of an account's aliases in all regions.</summary>
    public IEnumerable<string> ListAliasNames(string account) => _aliases.Values.Where(alias => alias.Account == account).Select(alias => alias.Name);

    public AliasRecord? Alias(string region, string account, string name) => _aliases.GetValueOrDefault(AliasRecord.PathOf(region, account, name));

    public StoredDeployment Deployment
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    } = StoredDeployment.Empty;

    public IEnumerable<string> AliasPaths => _aliases.Keys;

    public IEnumerable<KeyStoreRecord> Stores => _stores.Values;

    public KeyStoreRecord? Store(KeyName name) => _stores.GetValueOrDefault(name);

    /// <summary>Whether the key store that has the key is connected. The KMS's own HSMs always count as connected.</summary>
    public bool IsAvailable(KeyRecord key) => key.Store is null || Store(key.StorePlace)?.State == KeyStoreRecord.Connected;

    public KeyState StateOf(KeyRecord key) => KeyStates.Of(key, IsAvailable(key));

    public ImmutableSortedSet<string> AliasesOf(KeyName key) => _aliasesOfKeys.GetValueOrDefault(key, NoAliases);

    public KeyGrants GrantsOf(KeyName key) => _grants.GetValueOrDefault(key, KeyGrants.None);

    public LastUse? LastUseOf(KeyName key) => _uses.GetValueOrDefault(key);

    public AccountIndex IndexOf(string region, string account) => _accounts.GetOrAdd((region, account), _ => new AccountIndex());

    public IEnumerable<string> RegionsOf(string account) => _regions.Keys.Where(region => KeysOf(region, account).Next(after: "", most: 1) is not []);

    public OrderedNames KeysOf(string region, string account) => IndexOf(region, account).KeyIds;

    public OrderedNames AliasesOf(string region, string account) => IndexOf(region, account).AliasNames;

    /// <summary>Returns the grants that a principal can retire, each in the form KEY/GRANT.</summary>
    public OrderedNames RetirableBy(string region, string principal) => _retirable.GetOrAdd((region, principal), _ => new OrderedNames());

    /// <summary>Counts the keys, KMIP objects and data keys of Vault that were written after a commit.</summary>
    public ulong CountKeysAfter(ulong sequence) =>
        (ulong)(_keys.Count(key => key.Value.Version > sequence) + _secretVersions.Count(secret => secret.Value > sequence));

    public bool NeedsContent => false;

    // Sizes the dictionaries in advance, because growing copies all entries. About half of the records are keys.
    public void Expect(int records)
    {
        _keys = new(concurrencyLevel: 1, records / 2);
        _aliases = new(concurrencyLevel: 1, records / 2);
        _aliasesOfKeys = new(concurrencyLevel: 1, records / 2);
    }

    public object? Prepare(string path, ReadOnlyMemory<byte> content) => RecordJson.Read(path, content);

    // Whether the KMS may continue without a damaged record. The only exception is release 0.1's identities record:
    // without it, a server with older identities could bring back deleted users.
    // The deployment's other records are repaired from the machines' copies.
    public bool CanLose(string path) => path != IdentitiesRecord.Path;

    public void Apply(IReadOnlyList<RecordChange> changes, HeadPosition position)
    {
        LastChange.Follow(changes, position);
        Deployment = changes.Aggregate(Deployment, (deployment, change) => deployment.With(change.Path, change.Prepared));
        using var applying = Kmip.Applying.EnterScope();

        // Grants are collected and added together, which is faster. After a new scan, a path can have several
        // changes, so only its last one is kept.
        var grants = new Dictionary<string, GrantRecord>();
        foreach (var change in changes)
        {
            if (change.Prepared is GrantRecord grant)
            {
                grants[change.Path] = grant;
            }
            else if (change.Prepared is { } record)
            {
                Put(record, change.Path, change.Version);
                if (record is KmipObject || change.Path.StartsWith(DeploymentHead.Prefix + "vault-secrets/", StringComparison.Ordinal))
                {
                    _secretVersions[change.Path] = change.Version;
                }
            }
            else // The record was deleted.
            {
                grants.Remove(change.Path);
                Remove(change.Path);
                _secretVersions.TryRemove(change.Path, out _);
            }
        }

        Put(grants.Values);
    }

    private void Put(ICollection<GrantRecord> grants)
    {
        foreach (var ofKey in grants.GroupBy(grant => grant.KeyName))
        {
            _grants[ofKey.Key] = GrantsOf(ofKey.Key).With(ofKey);
        }

        foreach (var grant in grants.Where(grant => grant.Retirer is not null))
        {
            RetirableBy(grant.Region, grant.Retirer!).Add($"{grant.Key}/{grant.Id}");
        }
    }

    private void Put(object record, string path, ulong version)
    {
        switch (record)
        {
            case KeyRecord key:
                _regions.GetOrAdd(key.Region, true);
                var parsed = new KnownKey(key) { Version = version };
                if (!_keys.TryAdd(key.Name, parsed))
                {
                    Replace(_keys[key.Name], parsed);
                }

                IndexOf(key.Region, key.Account).Put(parsed);
                break;
            case AliasRecord alias:
                Put(alias, path);
                break;
            case KeyStoreRecord store:
                _stores[store.Place] = store;
                break;
            case KmipClient client:
                Kmip.Put(path, client);
                break;
            case KmipObject stored:
                Kmip.Put(stored);
                break;
            case LastUse use:
                _uses[KeyName.OfPath(path)] = use;
                break;
        }
    }

    // The account can differ: a key from another deployment may have been deleted, and received by another account.
    private void Replace(KnownKey former, KnownKey key)
    {
        _keys[key.Record.Name] = key;
        if (former.Record.Account != key.Record.Account)
        {
            IndexOf(former.Record.Region, former.Record.Account).Remove(former);
        }
    }

    private void Put(AliasRecord alias, string path)
    {
        if (!_aliases.TryAdd(path, alias))
        {
            if (_aliases[path] == alias)
            {
                return; // Only re-encrypted. Removing and adding it would briefly hide it from calls.
            }

            RemoveAlias(path);
            _aliases[path] = alias;
        }

        var target = new KeyName(alias.Region, alias.Key);
        _aliasesOfKeys.AddOrUpdate(target, (_, name) => NoAliases.Add(name), (_, names, name) => names.Add(name), alias.Name);
        IndexOf(alias.Region, alias.Account).Put(alias);
    }

    private void Remove(string path)
    {
        switch (path.Split('/'))
        {
            case ["keys", ..] when _keys.TryRemove(KeyName.OfPath(path), out var key):
                IndexOf(key.Record.Region, key.Record.Account).Remove(key);
                break;
            case ["aliases", ..]:
                RemoveAlias(path);
                break;
            case ["grants", .., var id] when GrantsOf(KeyName.OfPath(path)).ById.GetValueOrDefault(id) is { } grant:
                var name = KeyName.OfPath(path);
                _grants[name] = GrantsOf(name).Without(id);
                if (grant.Retirer is { } retirer)
                {
                    RetirableBy(grant.Region, retirer).Remove($"{grant.Key}/{grant.Id}");
                }

                break;
            case ["stores", ..]:
                _stores.TryRemove(KeyName.OfPath(path), out _);
                break;
            case ["kmip-clients", ..]:
                Kmip.Put(path, client: null);
                break;
            case ["kmip-objects", var id]:
                Kmip.RemoveObject(id);
                break;
            case ["uses", ..]:
                _uses.TryRemove(KeyName.OfPath(path), out _);
                break;
        }
    }

    private void RemoveAlias(string path)
    {
        if (_aliases.TryRemove(path, out var old))
        {
            _aliasesOfKeys.AddOrUpdate(new KeyName(old.Region, old.Key), [], (_, names) => names.Remove(old.Name));
            IndexOf(old.Region, old.Account).Remove(old);
        }
    }
}
