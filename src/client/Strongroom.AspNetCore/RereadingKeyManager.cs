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
internal sealed class RereadingKeyManager(IServiceProvider services) : IDeletableKeyManager
{
    private readonly XmlKeyManager _keys = ActivatorUtilities.CreateInstance<XmlKeyManager>(services);

    private volatile RereadKey[] _latest = [];

    public bool CanDeleteKeys => _keys.CanDeleteKeys;

    public CancellationToken GetCacheExpirationToken() => _keys.GetCacheExpirationToken();

    // ASP.NET replaces a key that it can't read, and uses the new one at once. The other replicas would not know that one for up to a day.
    public IKey CreateNewKey(DateTimeOffset activationDate, DateTimeOffset expirationDate) =>
        _latest.Any(key => key.IsUnavailable && !key.IsRevoked && key.ExpirationDate > activationDate)
            ? throw new HsmKeyUnavailableException("No new key is created, because the present one could not be decrypted during an outage of the HSMs.")
            : _keys.CreateNewKey(activationDate, expirationDate);

    public IReadOnlyCollection<IKey> GetAllKeys() => _latest = [.. _keys.GetAllKeys().Select(key => new RereadKey(key, services))];

    public void RevokeKey(Guid keyId, string? reason = null) => _keys.RevokeKey(keyId, reason);

    public void RevokeAllKeys(DateTimeOffset revocationDate, string? reason = null) => _keys.RevokeAllKeys(revocationDate, reason);

    public bool DeleteKeys(Func<IKey, bool> shouldDelete) => _keys.DeleteKeys(shouldDelete);

    private sealed class RereadKey(IKey key, IServiceProvider services) : IKey
    {
        private volatile IKey? _reread;

        /// <summary>Whether the last use has failed because of an outage.</summary>
        public bool IsUnavailable { get; private set; }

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
                IsUnavailable = false;
                return UseOrReread(use);
            }
            catch (HsmKeyUnavailableException)
            {
                IsUnavailable = true;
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
