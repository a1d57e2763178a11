using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Strongroom.Kms.Kmip;

/// <summary>KMIP's clients and objects in memory. Only the thread that applies commits changes this object. All threads read it.</summary>
internal sealed class KmipIndex
{
    private const int PageSize = 256;
    private const int MaxTexts = 64;

    // PyKMIP gives these names to all objects that have none.
    private static readonly string[] CommonNames = ["Symmetric Key", "Public Key", "Private Key", "Secret Data", "Opaque Object"];

    private readonly ConcurrentDictionary<string, KmipClient> _clients = new(); // by path
    private readonly ConcurrentDictionary<string, KmipClient> _certificates = new(); // by fingerprint
    private readonly ConcurrentDictionary<string, KmipObject> _objects = new();
    private readonly ConcurrentDictionary<(string Account, string Region), OrderedNames> _positions = new();
    private readonly ConcurrentDictionary<KmipScope, ImmutableDictionary<(string Key, bool IsDestroyed), int>> _counts = new();
    private readonly TextIndex _texts = new(); // guarded by Applying
    private readonly Dictionary<(KmipScope, string Name), string[]> _idsByName = []; // guarded by Applying
    private long _additions;

    /// <summary>Counts the objects that were added since the start, including those that were read from the store.</summary>
    public long Additions => Volatile.Read(ref _additions);

    /// <summary>Held while a commit is applied. So a name that Re-key moves has exactly one key at every moment.</summary>
    public Lock Applying { get; } = new();

    public ICollection<KmipClient> Clients => _clients.Values;

    public IEnumerable<KmipObject> Objects => _objects.Select(entry => entry.Value);

    /// <summary>A scope exists while it has a client or an object.</summary>
    public IEnumerable<KmipScope> Scopes =>
        Clients.Select(client => client.FullScope).Union(_counts.Where(entry => !entry.Value.IsEmpty).Select(entry => entry.Key));

    /// <summary>Whether a name must be unique. PyKMIP's default names need not be, and are not indexed.</summary>
    public static bool IsUnique(string name) => !CommonNames.Contains(name);

    public KmipClient? Client(string path) => _clients.GetValueOrDefault(path);

    public KmipClient? ClientWith(string fingerprint) => _certificates.GetValueOrDefault(fingerprint);

    public KmipObject? Object(string id) => _objects.GetValueOrDefault(id);

    /// <summary>Returns the object that the clients of a scope know by an identifier.</summary>
    public KmipObject? Object(KmipScope scope, string identifier)
    {
        var withSameId = Object(identifier);
        var isDirectMatch = withSameId is not null && withSameId.Scope == scope && !KmipScope.IsSubstitute(identifier);
        return isDirectMatch ? withSameId : Object(scope.SubstituteFor(identifier));
    }

    /// <summary>Counts the objects of a scope under each KMS key. Entries with 0 are left out.</summary>
    public ImmutableDictionary<(string Key, bool IsDestroyed), int> CountsIn(KmipScope scope) => _counts.GetValueOrDefault(scope, []);

    public IEnumerable<KmipClient> ClientsOf(KmipScope scope) =>
        Clients.Where(client => client.FullScope == scope).OrderBy(client => client.Name, StringComparer.Ordinal);

    /// <summary>Returns the KMS key of a scope. It has several during a move, or if an earlier release gave its clients different ones.</summary>
    public string[] KeysOf(KmipScope scope)
    {
        var ofClients = ClientsOf(scope).Select(client => client.Key);
        var ofObjects = CountsIn(scope).Keys.Select(kind => kind.Key).Order(StringComparer.Ordinal);
        return [.. ofClients.Union(ofObjects)];
    }

    /// <summary>Returns a superset of the scope's objects that have all these texts, the newest first.</summary>
    public IEnumerable<KmipObject> FindCandidates(KmipScope scope, IEnumerable<string> texts)
    {
        lock (Applying)
        {
            return _texts.Find(scope, texts.Take(MaxTexts)) is { } ids
                ? Array.ConvertAll(ids, id => _objects[id]).Where(stored => stored.Scope == scope).OrderBy(stored => stored.Position, StringComparer.Ordinal)
                : ObjectsIn(scope);
        }
    }

    public IEnumerable<KmipObject> ObjectsIn(KmipScope scope, string? after = null) =>
        ObjectsAfter(scope.Account, scope.Region, after ?? scope.Name + "/").TakeWhile(stored => stored.Scope == scope);

    /// <summary>Returns the objects with a name, including destroyed ones.</summary>
    public KmipObject[] FindByName(KmipScope scope, string name)
    {
        lock (Applying)
        {
            return [.. _idsByName.GetValueOrDefault((scope, name), []).Select(id => _objects[id]).OrderByDescending(stored => stored.Created)];
        }
    }

    /// <summary>Returns the objects that prevent <paramref name="stored"/> from taking this name.</summary>
    public IEnumerable<KmipObject> OtherOwnersOfName(KmipObject stored, string name) =>
        FindByName(stored.Scope, name).Where(other => other.Deletion is null && other.Id != stored.Id && !stored.IsOtherHalfOf(other));

    /// <summary>Before a restore, returns the object's former names that other objects now have.</summary>
    /// <param name="mayLose">If false, throws if a name is taken: clients would get the wrong key for it.</param>
    public string[] TakenNames(KmipObject old, bool mayLose)
    {
        var taken = Array.FindAll(old.Names, name => OtherOwnersOfName(old, name).Any());
        if (mayLose || taken is [])
        {
            return taken;
        }

        var printable = string.Concat(taken[0].Where(letter => !char.IsControl(letter)));
        throw KmsErrors.AlreadyExists(
            $"Nothing was restored: {old.Id} had the name {printable}, which {OtherOwnersOfName(old, taken[0]).First().Id} has now. "
                + "Give that object another name with `strongroom kmip object rename`, or restore with --without-taken-names."
        );
    }

    /// <summary>Returns the objects that follow a <see cref="KmipObject.Position"/>.</summary>
    public IEnumerable<KmipObject> ObjectsAfter(string account, string region, string position)
    {
        while (_positions.GetValueOrDefault((account, region))?.Next(position, PageSize) is [.., var last] page)
        {
            foreach (var stored in page.Select(ObjectAt).OfType<KmipObject>())
            {
                yield return stored;
            }

            position = last;
        }
    }

    public KmipObject? ObjectAt(string position) => Object(position[(position.LastIndexOf('/') + 1)..]);

    /// <summary>Names a client or object that needs a KMS key. Null if there is none.</summary>
    public string? FindDependent(KeyName key)
    {
        if (Clients.FirstOrDefault(other => new KeyName(other.Region, other.Key) == key) is { } client)
        {
            return $"the KMIP client {client.Name}";
        }

        var stored = Objects.FirstOrDefault(other => new KeyName(other.Scope.Region, other.Key) == key);
        return stored is null ? null : $"the KMIP object {stored.Id} of the scope {stored.Scope.Name}";
    }

    /// <param name="client">Null removes the client.</param>
    public void Put(string path, KmipClient? client)
    {
        // Remove the certificates that the client has lost, unless another client has taken them in the same commit.
        foreach (var (fingerprint, _, _) in Client(path)?.Certificates ?? [])
        {
            if (client?.Certificate(fingerprint) is null && ClientWith(fingerprint)?.Path == path)
            {
                _certificates.TryRemove(fingerprint, out _);
            }
        }

        if (client is null)
        {
            _clients.TryRemove(path, out _);
            return;
        }

        _clients[path] = client;
        foreach (var certificate in client.Certificates)
        {
            _certificates[certificate.Fingerprint] = client;
        }
    }

    public void Put(KmipObject added)
    {
        ChangeCount(added, 1);
        var old = Object(added.Id);
        if (old is not null)
        {
            RemoveFromLookups(old);
        }

        _objects[added.Id] = added;
        var isUpdate = old is not null && old.Scope == added.Scope;
        Interlocked.Add(ref _additions, isUpdate ? 0 : 1);
        _texts.Add(added);
        _positions.GetOrAdd((added.Scope.Account, added.Scope.Region), _ => new OrderedNames()).Add(added.Position);
        foreach (var name in added.Names.Where(IsUnique))
        {
            _idsByName[(added.Scope, name)] = [.. _idsByName.GetValueOrDefault((added.Scope, name), []), added.Id];
        }
    }

    public void RemoveObject(string id)
    {
        if (_objects.TryRemove(id, out var old))
        {
            _positions[(old.Scope.Account, old.Scope.Region)].Remove(old.Position);
            RemoveFromLookups(old);
        }
    }

    private void ChangeCount(KmipObject stored, int change)
    {
        var counts = CountsIn(stored.Scope);
        var kind = (stored.Key, IsDestroyed: stored.Deletion is not null);
        var count = counts.GetValueOrDefault(kind) + change;
        _counts[stored.Scope] = count > 0 ? counts.SetItem(kind, count) : counts.Remove(kind);
    }

    private void RemoveFromLookups(KmipObject old)
    {
        ChangeCount(old, -1);
        _texts.Remove(old);
        foreach (var name in old.Names)
        {
            // Removes the name's entry, and puts it back without this object if others have the name too.
            if (_idsByName.Remove((old.Scope, name), out var ids) && ids.Length > 1)
            {
                _idsByName[(old.Scope, name)] = Array.FindAll(ids, id => id != old.Id);
            }
        }
    }
}
