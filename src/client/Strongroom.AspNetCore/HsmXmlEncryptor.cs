using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Strongroom.Client.Keys;

namespace Strongroom.AspNetCore;

/// <summary>Writes <c>&lt;encryptedKey label="…"&gt;BASE64&lt;/encryptedKey&gt;</c>, with the result of <see cref="HsmAesGcm.Encrypt"/>.</summary>
internal sealed class HsmXmlEncryptor(ProtectionCalls calls, string label) : IXmlEncryptor
{
    /// <summary>The associated data. With it, nothing else that the application has encrypted is accepted as a key.</summary>
    public static readonly byte[] Purpose = "strongroom data protection 1"u8.ToArray();

    public EncryptedXmlInfo Encrypt(XElement plaintextElement)
    {
        var plaintext = Encoding.UTF8.GetBytes(plaintextElement.ToString(SaveOptions.DisableFormatting));
        try
        {
            var encrypted = calls.Run(
                (keys, cancel) => keys.GetOrCreateAesGcmAsync(label, cancel),
                (key, cancel) => key.EncryptAsync(plaintext, Purpose, cancel)
            );
            return new(new XElement("encryptedKey", new XAttribute("label", label), Convert.ToBase64String(encrypted)), typeof(HsmXmlDecryptor));
        }
        finally
        {
            CryptographicOperations.ZeroMemory(plaintext);
        }
    }
}
