using System.Collections.Concurrent;
using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption;
using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;

namespace Strongroom.AspNetCore;

/// <summary>
/// ASP.NET decrypts a key at its first use. If that fails, its key manager remembers the failure for as long as it exists. So after an
/// outage of the HSMs, the key's cookies would stay unreadable. This class reads such a key again with a new key manager. It also keeps
/// ASP.NET from replacing a key that can't be read.
/// </summary>
internal sealed class RereadingKeyManager : IDeletableKeyManager, IDisposable
{
    private readonly IServiceProvider _services;
    private readonly XmlKeyManager _keys;
    private readonly KeyRingWatch _watch;
    private readonly StoredKeys _stored;
    private readonly ConcurrentDictionary<Guid, IKey> _reread = new();

    public RereadingKeyManager(IServiceProvider services, StoredKeys stored)
    {
        _services = services;
        _stored = stored;
        _keys = ActivatorUtilities.CreateInstance<XmlKeyManager>(services);
        _watch = new(_keys, services);
    }

    public bool CanDeleteKeys => _keys.CanDeleteKeys;

    public CancellationToken GetCacheExpirationToken() =>
        CancellationTokenSource.CreateLinkedTokenSource(_keys.GetCacheExpirationToken(), _watch.Changed).Token;

    // Throws if a key that is still needed can't be read. ASP.NET would silently replace that key, which hides the
    // fault. The other replicas might also be unable to read the new key.
    public IKey CreateNewKey(DateTimeOffset activationDate, DateTimeOffset expirationDate)
    {
        _stored.RequireReadable(_stored.Read(ReadKeys()).Where(entry => entry.Key.ExpirationDate > activationDate));
        return _keys.CreateNewKey(activationDate, expirationDate);
    }

    public IReadOnlyCollection<IKey> GetAllKeys()
    {
        var keys = ReadKeys();
        _stored.WarnAboutUnencryptedKeys(keys);
        return keys;
    }

    public void RevokeKey(Guid keyId, string? reason = null) => _keys.RevokeKey(keyId, reason);

    public void RevokeAllKeys(DateTimeOffset revocationDate, string? reason = null) => _keys.RevokeAllKeys(revocationDate, reason);

    public bool DeleteKeys(Func<IKey, bool> shouldDelete) => _keys.DeleteKeys(shouldDelete);

    public void Dispose() => _watch.Dispose();

    private IKey[] ReadKeys() => [.. _keys.GetAllKeys().Select(key => new RereadKey(key, this))];

    private T UseOrReread<T>(IKey key, Func<IKey, T> use)
    {
        try
        {
            return use(_reread.GetValueOrDefault(key.KeyId, key));
        }
        catch (Exception)
        {
            // Retry with a newly read key, because any failure can be temporary: an HSM returns, or a key is restored.
            var newManager = ActivatorUtilities.CreateInstance<XmlKeyManager>(_services);
            var reread = newManager.GetAllKeys().FirstOrDefault(stored => stored.KeyId == key.KeyId) ?? key;
            _reread[key.KeyId] = reread;
            return use(reread);
        }
    }

    private sealed class RereadKey(IKey key, RereadingKeyManager manager) : IKey
    {
        public Guid KeyId => key.KeyId;

        public DateTimeOffset CreationDate => key.CreationDate;

        public DateTimeOffset ActivationDate => key.ActivationDate;

        public DateTimeOffset ExpirationDate => key.ExpirationDate;

        public bool IsRevoked => key.IsRevoked;

        public IAuthenticatedEncryptorDescriptor Descriptor => manager.UseOrReread(key, inner => inner.Descriptor);

        public IAuthenticatedEncryptor? CreateEncryptor() => manager.UseOrReread(key, inner => inner.CreateEncryptor());
    }
}
