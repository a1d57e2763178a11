using System.Formats.Asn1;

namespace Strongroom.KeyFiles;

/// <summary>Decrypts an EncryptedPrivateKeyInfo (RFC 5958, section 3).</summary>
public static class EncryptedPkcs8
{
    /// <summary>Returns the key in PKCS#8, or null if it is damaged, or the passphrase does not open it.</summary>
    /// <param name="passphrase">In UTF-8. It is cleared.</param>
    public static byte[]? TryDecrypt(ReadOnlyMemory<byte> encrypted, byte[] passphrase)
    {
        using var forms = new FilePassphrase(() => [passphrase]);
        try
        {
            return FilePassphrase.UseAndWipe(passphrase, _ => Decrypt(encrypted, forms));
        }
        catch (Exception unusable) when (unusable is KeyFileException || KeyFileReader.IsDamage(unusable))
        {
            return null;
        }
    }

    internal static byte[]? Decrypt(ReadOnlyMemory<byte> encrypted, FilePassphrase passphrase)
    {
        var fields = new AsnReader(encrypted, AsnEncodingRules.BER).ReadSequence();
        return PasswordEncryption.Decrypt(fields.ReadSequence(), fields.ReadOctetString(), passphrase);
    }
}
