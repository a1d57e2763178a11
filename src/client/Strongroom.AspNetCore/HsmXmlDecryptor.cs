using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Microsoft.Extensions.DependencyInjection;
using Strongroom.Files;

namespace Strongroom.AspNetCore;

/// <summary>
/// Decrypts the keys of ASP.NET's data protection. The stored keys contain the name of this class, so it must never change. Each also
/// names its AES key, so an application can change to another label.
/// </summary>
public sealed class HsmXmlDecryptor(IServiceProvider services) : IXmlDecryptor
{
    /// <inheritdoc/>
    public XElement Decrypt(XElement encryptedElement)
    {
        ArgumentNullException.ThrowIfNull(encryptedElement);
        var storedKey = EncryptedKey.Read(encryptedElement);
        var (_, plaintext) = storedKey.Open(services.GetService<ProtectionCalls>() ?? new ProtectionCalls(services));
        using var clearedOnExit = new ClearedBytes(plaintext);
        return XElement.Load(new MemoryStream(plaintext));
    }
}
