using System.Globalization;
using System.Security.Cryptography;
using System.Xml.Linq;
using Strongroom.Client.Keys;

namespace Strongroom.AspNetCore;

/// <summary>The secret of one of ASP.NET's keys, as it is stored: <c>&lt;encryptedKey label="…" handle="0x…"&gt;BASE64&lt;/encryptedKey&gt;</c>.</summary>
/// <param name="Label">The label of the AES key.</param>
/// <param name="Handle">The handle of the AES key, which backups and replication keep. Null if a release up to 0.9.0 wrote the element.</param>
/// <param name="Ciphertext">The result of <see cref="HsmAesGcm.Encrypt"/>, in Base64.</param>
internal sealed record EncryptedKey(string Label, ulong? Handle, string Ciphertext)
{
    private const string ElementName = "encryptedKey";

    // The associated data. With it, nothing else that the application has encrypted is accepted as a key.
    private static readonly byte[] Purpose = "strongroom data protection 1"u8.ToArray();

    /// <summary>Returns null if the key is not encrypted, or if another provider has encrypted it.</summary>
    public static EncryptedKey? FindIn(XElement key) =>
        key.Descendants(ElementName).Where(element => element.Attribute("label") is not null).Select(Read).FirstOrDefault();

    public static EncryptedKey Read(XElement element)
    {
        var label = (string?)element.Attribute("label") ?? throw new CryptographicException("The encrypted key does not name its key in the HSMs.");
        var digits = (string?)element.Attribute("handle") is ['0', 'x', .. var rest] ? rest : null;
        var hasHandle = ulong.TryParse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var handle);
        return new(label, hasHandle ? handle : null, element.Value);
    }

    public static EncryptedKey Seal(ProtectionCalls calls, HsmAesGcm key, string label, byte[] plaintext) =>
        new(label, key.Handle, Convert.ToBase64String(calls.Run((_, cancel) => key.EncryptAsync(plaintext, Purpose, cancel))));

    public XElement ToXml() => new(ElementName, new XAttribute("label", Label), new XAttribute("handle", $"0x{Handle:x16}"), Ciphertext);

    /// <summary>Tries the key with the handle, then all keys with the label. GCM's tag rejects wrong keys.</summary>
    /// <exception cref="KeyNotFoundException">The user has no key that decrypts the secret.</exception>
    public (HsmAesGcm Key, byte[] Plaintext) Open(ProtectionCalls calls)
    {
        // The label is needed because older elements have no handle, and a key that was imported again has a new one.
        var ciphertext = Convert.FromBase64String(Ciphertext);
        var candidates = calls.Run((keys, cancel) => keys.FindAesGcmAsync(Handle, Label, cancel));
        HsmKeyRefusedException? refusal = null;
        foreach (var key in candidates)
        {
            try
            {
                return (key, calls.Run((_, cancel) => key.DecryptAsync(ciphertext, Purpose, cancel)));
            }
            catch (AuthenticationTagMismatchException)
            {
                // Another key has the same label.
            }
            catch (HsmKeyRefusedException refused)
            {
                refusal ??= refused; // Thrown only if no other key decrypts the secret.
            }
        }

        if (refusal is not null)
        {
            throw refusal;
        }

        var name = Handle is null ? Label : $"{Label} and the handle 0x{Handle:x16}";
        throw new KeyNotFoundException(
            $"The user lacks the AES key with the label {name}, or the stored key is damaged. "
                + "Share the AES key with this user, or restore it from a backup. To give up the protected data instead, revoke the stored key."
        );
    }

    /// <summary>Finds the AES key by decrypting the secret with <see cref="Open"/>.</summary>
    public HsmAesGcm FindAesKey(ProtectionCalls calls)
    {
        var (key, plaintext) = Open(calls);
        CryptographicOperations.ZeroMemory(plaintext);
        return key;
    }
}
