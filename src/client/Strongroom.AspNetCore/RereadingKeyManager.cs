using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption;
using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;
using Strongroom.Client.Keys;

namespace Strongroom.AspNetCore;

/// <summary>
/// ASP.NET decrypts a key at its first use. If that fails, its key manager remembers the failure for as long as it exists. So after an
/// outage of the HSMs, the key's cookies would stay unreadable. This class reads such a key again with a new key manager.
/// </summary>
internal sealed class RereadingKeyManager : IDeletableKeyManager, IDisposable
{
    private readonly IServiceProvider _services;
    private readonly XmlKeyManager _keys;
    private readonly KeyRingWatch _watch;

    private volatile RereadKey[] _latest = [];

    public RereadingKeyManager(IServiceProvider services)
    {
        (_services, _keys) = (services, ActivatorUtilities.CreateInstance<XmlKeyManager>(services));
        _watch = new(_keys, services);
    }

    public bool CanDeleteKeys => _keys.CanDeleteKeys;

    public CancellationToken GetCacheExpirationToken() =>
        CancellationTokenSource.CreateLinkedTokenSource(_keys.GetCacheExpirationToken(), _watch.Changed).Token;

    // ASP.NET replaces a key that it can't read, and uses the new one at once. The other replicas would not know that one for up to a day.
    public IKey CreateNewKey(DateTimeOffset activationDate, DateTimeOffset expirationDate) =>
        _latest.Where(key => !key.IsRevoked && key.ExpirationDate > activationDate).Select(key => key.Outage).FirstOrDefault(outage => outage is not null)
            is { } cause
            ? throw new HsmKeyUnavailableException($"No new key is created, because the present one can't be decrypted now: {cause.Message}", cause)
            : _keys.CreateNewKey(activationDate, expirationDate);

    public IReadOnlyCollection<IKey> GetAllKeys() => _latest = [.. _keys.GetAllKeys().Select(key => new RereadKey(key, _services))];

    public void RevokeKey(Guid keyId, string? reason = null) => _keys.RevokeKey(keyId, reason);

    public void RevokeAllKeys(DateTimeOffset revocationDate, string? reason = null) => _keys.RevokeAllKeys(revocationDate, reason);

    public bool DeleteKeys(Func<IKey, bool> shouldDelete) => _keys.DeleteKeys(shouldDelete);

    public void Dispose() => _watch.Dispose();

    private sealed class RereadKey(IKey key, IServiceProvider services) : IKey
    {
        private volatile IKey? _reread;

        /// <summary>Not null if the last use has failed because no HSM served this user.</summary>
        public HsmKeyUnavailableException? Outage { get; private set; }

        public Guid KeyId => key.KeyId;

        public DateTimeOffset CreationDate => key.CreationDate;

        public DateTimeOffset ActivationDate => key.ActivationDate;

        public DateTimeOffset ExpirationDate => key.ExpirationDate;

        public bool IsRevoked => key.IsRevoked;

        public IAuthenticatedEncryptorDescriptor Descriptor => Use(one => one.Descriptor);

        public IAuthenticatedEncryptor? CreateEncryptor() => Use(one => one.CreateEncryptor());

        private T Use<T>(Func<IKey, T> use)
        {
            try
            {
                Outage = null;
                return UseOrReread(use);
            }
            catch (HsmKeyUnavailableException outage)
            {
                Outage = outage;
                throw;
            }
        }

        private T UseOrReread<T>(Func<IKey, T> use)
        {
            try
            {
                return use(_reread ?? key);
            }
            catch (Exception failed) when (failed is not (AuthenticationTagMismatchException or KeyNotFoundException or FormatException))
            {
                return use(_reread = ActivatorUtilities.CreateInstance<XmlKeyManager>(services).GetAllKeys().FirstOrDefault(one => one.KeyId == KeyId) ?? key);
            }
        }
    }
}
