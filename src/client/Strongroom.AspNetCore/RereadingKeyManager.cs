using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption;
using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;

namespace Strongroom.AspNetCore;

/// <summary>
/// ASP.NET decrypts a key at its first use. If that fails, its key manager remembers the failure for as long as it exists. So after an
/// outage of the HSMs, the key's cookies would stay unreadable. This class reads such a key again with a new key manager.
/// </summary>
internal sealed class RereadingKeyManager(IServiceProvider services) : IDeletableKeyManager
{
    private readonly XmlKeyManager _keys = ActivatorUtilities.CreateInstance<XmlKeyManager>(services);

    public bool CanDeleteKeys => _keys.CanDeleteKeys;

    public CancellationToken GetCacheExpirationToken() => _keys.GetCacheExpirationToken();

    public IKey CreateNewKey(DateTimeOffset activationDate, DateTimeOffset expirationDate) => _keys.CreateNewKey(activationDate, expirationDate);

    public IReadOnlyCollection<IKey> GetAllKeys() => [.. _keys.GetAllKeys().Select(key => new RereadKey(key, services))];

    public void RevokeKey(Guid keyId, string? reason = null) => _keys.RevokeKey(keyId, reason);

    public void RevokeAllKeys(DateTimeOffset revocationDate, string? reason = null) => _keys.RevokeAllKeys(revocationDate, reason);

    public bool DeleteKeys(Func<IKey, bool> shouldDelete) => _keys.DeleteKeys(shouldDelete);

    private sealed class RereadKey(IKey key, IServiceProvider services) : IKey
    {
        private volatile IKey? _reread;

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
                return use(_reread ?? key);
            }
            catch (Exception failed) when (failed is not (AuthenticationTagMismatchException or KeyNotFoundException or FormatException))
            {
                return use(_reread = ActivatorUtilities.CreateInstance<XmlKeyManager>(services).GetAllKeys().FirstOrDefault(one => one.KeyId == KeyId) ?? key);
            }
        }
    }
}
