using System.Collections.Concurrent;
using Strongroom.Kmip.Objects;

namespace Strongroom.Kms.Kmip;

/// <summary>KMIP's clients and objects in memory. Only the thread that applies commits changes this object. All threads read it.</summary>
internal sealed class KmipIndex
{
    private const int Page = 256;

    // PyKMIP gives these names to all objects that have none.
    private static readonly string[] CommonNames = ["Symmetric Key", "Public Key", "Private Key", "Secret Data", "Opaque Object"];

    private readonly ConcurrentDictionary<string, KmipClient> _clients = new(); // by path
    private readonly ConcurrentDictionary<string, KmipClient> _certificates = new(); // by fingerprint
    private readonly ConcurrentDictionary<string, KmipObject> _objects = new();
    private readonly ConcurrentDictionary<(string Account, string Region), OrderedNames> _positions = new();
    private readonly ConcurrentDictionary<KmipScope, int> _counts = new();
    private readonly Dictionary<(KmipScope, string Name), string[]> _named = []; // guarded by Applying

    /// <summary>Held while a commit is applied. So a name that Re-key moves has exactly one key at every moment.</summary>
    public Lock Applying { get; } = new();

    public ICollection<KmipClient> Clients => _clients.Values;

    public IEnumerable<KmipObject> Objects => _objects.Select(entry => entry.Value);

    /// <summary>Only such names are in the index.</summary>
    public static bool IsUnique(string name) => !CommonNames.Contains(name);

    public KmipClient? Client(string path) => _clients.GetValueOrDefault(path);

    public KmipClient? ClientWith(string fingerprint) => _certificates.GetValueOrDefault(fingerprint);

    public KmipObject? Object(string id) => _objects.GetValueOrDefault(id);

    public int CountIn(KmipScope scope) => _counts.GetValueOrDefault(scope);

    /// <summary>Returns the objects with a name, including destroyed ones.</summary>
    public KmipObject[] Named(KmipScope scope, string name)
    {
        lock (Applying)
        {
            return [.. _named.GetValueOrDefault((scope, name), []).Select(id => _objects[id]).OrderByDescending(one => one.Created)];
        }
    }

    /// <summary>Returns the names of a returning object that others have now. The other half of its pair does not count.</summary>
    public string[] TakenNames(KmipObject old)
    {
        bool IsRival(KmipObject other) =>
            other.Deletion is null && (other.Created != old.Created || AttributeSet.Read(other.Attributes).Type == AttributeSet.Read(old.Attributes).Type);
        return Array.FindAll(old.Names, name => Array.Exists(Named(old.Scope, name), IsRival));
    }

    /// <summary>Returns the objects that follow a <see cref="KmipObject.Position"/>.</summary>
    public IEnumerable<KmipObject> After(string account, string region, string position)
    {
        for (; _positions.GetValueOrDefault((account, region))?.Next(position, Page) is [.., var last] page; position = last)
        {
            foreach (var one in page.Select(At).OfType<KmipObject>())
            {
                yield return one;
            }
        }
    }

    public KmipObject? At(string position) => Object(position[(position.LastIndexOf('/') + 1)..]);

    /// <summary>Names a client or object that needs a KMS key. Null if there is none.</summary>
    public string? NeedOf(KeyName key) =>
        Clients.FirstOrDefault(client => new KeyName(client.Region, client.Key) == key) is { } found ? $"the KMIP client {found.Name}"
        : Objects.FirstOrDefault(one => new KeyName(one.Scope.Region, one.Key) == key) is { } kept ? $"the KMIP object {kept.Id} of the scope {kept.Scope.Name}"
        : null;

    /// <param name="client">Null removes the client.</param>
    public void Put(string path, KmipClient? client)
    {
        // Another client may have taken a certificate in the same commit.
        foreach (var (fingerprint, _) in Client(path)?.Certificates ?? [])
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
        foreach (var (fingerprint, _) in client.Certificates)
        {
            _certificates[fingerprint] = client;
        }
    }

    public void Put(KmipObject added)
    {
        if (Object(added.Id) is { } old)
        {
            Forget(old);
        }

        _objects[added.Id] = added;
        _counts[added.Scope] = CountIn(added.Scope) + 1;
        _positions.GetOrAdd((added.Scope.Account, added.Scope.Region), _ => new OrderedNames()).Add(added.Position);
        foreach (var name in added.Names.Where(IsUnique))
        {
            _named[(added.Scope, name)] = [.. _named.GetValueOrDefault((added.Scope, name), []), added.Id];
        }
    }

    public void RemoveObject(string id)
    {
        if (_objects.TryRemove(id, out var old))
        {
            _positions[(old.Scope.Account, old.Scope.Region)].Remove(old.Position);
            Forget(old);
        }
    }

    private void Forget(KmipObject old)
    {
        _counts[old.Scope]--;
        foreach (var name in old.Names)
        {
            if (_named.Remove((old.Scope, name), out var ids) && ids.Length > 1)
            {
                _named[(old.Scope, name)] = Array.FindAll(ids, id => id != old.Id);
            }
        }
    }
}
