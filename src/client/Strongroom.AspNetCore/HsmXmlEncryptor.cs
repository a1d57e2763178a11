using System.Reflection;
using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Strongroom.Client.Keys;
using Strongroom.Files;

namespace Strongroom.AspNetCore;

/// <summary>Encrypts the new keys of ASP.NET's data protection.</summary>
internal sealed class HsmXmlEncryptor(ProtectionCalls calls, StoredKeys stored, string label) : IXmlEncryptor
{
    public EncryptedXmlInfo Encrypt(XElement plaintextElement)
    {
        var plaintext = Encoding.UTF8.GetBytes(plaintextElement.ToString(SaveOptions.DisableFormatting));
        using var clearedOnExit = new ClearedBytes(plaintext);
        var key = FindKeyInUse() ?? calls.Run((keys, cancel) => keys.GetOrCreateAesGcmAsync(label, cancel));
        return new(EncryptedKey.Seal(calls, key, label, plaintext).ToXml(), new DecryptorWithoutVersion());
    }

    // Returns the AES key that encrypts the newest data protection key, or null.
    // Applications that log in as other users can use that AES key too.
    private HsmAesGcm? FindKeyInUse()
    {
        // The ordering prefers keys that are not revoked, and among them the newest.
        var withLabel = stored.Read().Where(entry => entry.Secret?.Label == label);
        var newest = withLabel.MaxBy(entry => (!entry.Key.IsRevoked, entry.Key.CreationDate));
        try
        {
            return newest?.Secret!.FindAesKey(calls);
        }
        catch (Exception lost) when (lost is (KeyNotFoundException or FormatException) && newest!.Key.IsRevoked)
        {
            return null; // All stored keys with this label are revoked, so their AES key is no longer needed.
        }
    }

    // ASP.NET stores this name with the key. .NET would refuse to load the type from a package that is older than a version in the name.
    private sealed class DecryptorWithoutVersion() : TypeDelegator(typeof(HsmXmlDecryptor))
    {
        public override string AssemblyQualifiedName => "Strongroom.AspNetCore.HsmXmlDecryptor, Strongroom.AspNetCore";
    }
}
