using System.Security.Cryptography;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Microsoft.Extensions.DependencyInjection;

namespace Strongroom.AspNetCore;

/// <summary>
/// Decrypts the keys of ASP.NET's data protection. The stored keys contain the name of this class, so it must never change. Each also contains
/// the label of its AES key, so an application can change to another label.
/// </summary>
public sealed class HsmXmlDecryptor(IServiceProvider services) : IXmlDecryptor
{
    /// <inheritdoc/>
    public XElement Decrypt(XElement encryptedElement)
    {
        ArgumentNullException.ThrowIfNull(encryptedElement);
        var label = (string?)encryptedElement.Attribute("label") ?? throw new CryptographicException("The encrypted key does not name its key in the HSMs.");
        byte[] plaintext = [];
        try
        {
            var encrypted = Convert.FromBase64String(encryptedElement.Value);
            plaintext = (services.GetService<ProtectionCalls>() ?? new(services)).Run(
                (keys, cancel) => keys.GetAesGcmAsync(label, cancel),
                (key, cancel) => key.DecryptAsync(encrypted, HsmXmlEncryptor.Purpose, cancel)
            );
            return XElement.Load(new MemoryStream(plaintext));
        }
        finally
        {
            CryptographicOperations.ZeroMemory(plaintext);
        }
    }
}
