using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Strongroom.Client.Keys;

namespace Strongroom.AspNetCore;

/// <summary>Finds out whether ASP.NET's stored keys are encrypted, and whether the application can read them. All methods block.</summary>
internal sealed class StoredKeys(IServiceProvider services, ProtectionCalls calls)
{
    private static readonly XName RequiresEncryption = XName.Get("requiresEncryption", "http://schemas.asp.net/2015/03/dataProtection");

    // The AES key that has decrypted each secret. Without this, each health check would add events to the audit log.
    private readonly ConcurrentDictionary<EncryptedKey, ulong> _handles = new();
    private readonly ConcurrentDictionary<Guid, bool> _checkedKeys = new();

    /// <param name="Secret">Null unless this package has encrypted the key.</param>
    public sealed record Entry(IKey Key, EncryptedKey? Secret, bool IsUnencrypted);

    public Entry[] Read() => Read(services.GetRequiredService<IKeyManager>().GetAllKeys());

    public Entry[] Read(IEnumerable<IKey> keys)
    {
        var elements = services.GetRequiredService<IOptions<KeyManagementOptions>>().Value.XmlRepository?.GetAllElements() ?? [];
        return
        [
            .. from key in keys
            join element in elements.Where(node => node.Name == "key") on key.KeyId equals IdOf(element)
            let isUnencrypted = element.Descendants().Any(node => (bool?)node.Attribute(RequiresEncryption) == true)
            select new Entry(key, EncryptedKey.FindIn(element), isUnencrypted),
        ];
    }

    /// <summary>Logs one warning for each unencrypted key that is in use.</summary>
    public void WarnAboutUnencryptedKeys(IKey[] keys)
    {
        if (keys.All(key => _checkedKeys.ContainsKey(key.KeyId)))
        {
            return;
        }

        foreach (var entry in Read(keys))
        {
            if (_checkedKeys.TryAdd(entry.Key.KeyId, true) && WarningAbout(entry) is { } warning)
            {
                services.GetService<ILoggerFactory>()?.CreateLogger("Strongroom.AspNetCore").UnencryptedKey(warning);
            }
        }
    }

    /// <summary>Warns of an unencrypted key until it is revoked, because ASP.NET still accepts expired keys.</summary>
    public static string? WarningAbout(Entry entry) =>
        entry is { IsUnencrypted: true, Key.IsRevoked: false }
            ? $"The data protection key {entry.Key.KeyId} is stored without encryption, so anybody with a copy can read and forge cookies. "
                + "Create a new key with IKeyManager.CreateNewKey. When no data needs the old key, revoke it with IKeyManager.RevokeKey."
            : null;

    /// <summary>Checks that each key is revoked or can be read, also after the application's next start.</summary>
    /// <exception cref="CryptographicException">A key can't be read. During an outage, this is a <see cref="HsmKeyUnavailableException"/>.</exception>
    public void RequireReadable(IEnumerable<Entry> entries)
    {
        HashSet<ulong> usableHandles = [];
        foreach (var (key, secret, _) in entries.Where(entry => !entry.Key.IsRevoked))
        {
            try
            {
                if (secret is not null)
                {
                    RequireAesKey(secret, usableHandles);
                }

                _ = key.Descriptor; // Decrypts the key, or throws.
            }
            catch (Exception failed) when (failed is not HsmKeyUnavailableException)
            {
                throw new CryptographicException($"The data protection key {key.KeyId} can't be read. {failed.Message}", failed);
            }
        }
    }

    private static Guid IdOf(XElement key) => Guid.TryParse((string?)key.Attribute("id"), out var id) ? id : Guid.Empty;

    // Throws if the AES key was deleted or is no longer shared. ASP.NET caches decrypted keys and would not notice.
    private void RequireAesKey(EncryptedKey secret, HashSet<ulong> usableHandles)
    {
        if (_handles.TryGetValue(secret, out var handle))
        {
            if (!usableHandles.Contains(handle))
            {
                var found = calls.Run((keys, cancel) => keys.FindAesGcmAsync(handle, secret.Label, cancel));
                usableHandles.UnionWith(found.Select(key => key.Handle));
            }

            if (usableHandles.Contains(handle))
            {
                return;
            }
        }

        _handles[secret] = secret.FindAesKey(calls).Handle; // Throws if no key decrypts the secret.
    }
}
