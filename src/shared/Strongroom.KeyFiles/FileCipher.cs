using System.Formats.Asn1;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Security;

namespace Strongroom.KeyFiles;

/// <summary>A cipher that protects key files. Bouncy Castle provides it, because OpenSSL 3 has switched off the old ones.</summary>
internal sealed record FileCipher(string Algorithm, int KeySize)
{
    private static readonly (string Name, string Oid, FileCipher Cipher)[] Named =
    [
        ("AES-128-CBC", "2.16.840.1.101.3.4.1.2", new("AES", 16)),
        ("AES-192-CBC", "2.16.840.1.101.3.4.1.22", new("AES", 24)),
        ("AES-256-CBC", "2.16.840.1.101.3.4.1.42", new("AES", 32)),
        ("CAMELLIA-128-CBC", "1.2.392.200011.61.1.1.1.2", new("CAMELLIA", 16)),
        ("CAMELLIA-192-CBC", "1.2.392.200011.61.1.1.1.3", new("CAMELLIA", 24)),
        ("CAMELLIA-256-CBC", "1.2.392.200011.61.1.1.1.4", new("CAMELLIA", 32)),
        ("DES-EDE3-CBC", "1.2.840.113549.3.7", new("DESEDE", 24)),
        ("DES-CBC", "1.3.14.3.2.7", new("DES", 8)),
    ];

    /// <summary>Finds a cipher by OpenSSL's name or by its OID.</summary>
    public static FileCipher Find(string name) =>
        Array.Find(Named, row => row.Name == name || row.Oid == name).Cipher ?? throw KeyFileException.Unsupported(KeyFileException.NameOf(name));

    /// <summary>Decrypts the data. Returns null if the key is wrong: the plaintext is not one ASN.1 sequence.</summary>
    /// <remarks>Checking only the padding would accept one wrong passphrase in 256.</remarks>
    public byte[]? Decrypt(ReadOnlySpan<byte> key, ReadOnlySpan<byte> iv, byte[] data)
    {
        var isStream = Algorithm == "RC4";
        var cipher = CipherUtilities.GetCipher(isStream ? Algorithm : $"{Algorithm}/CBC/PKCS7");
        var hasValidLengths = isStream || (iv.Length == cipher.GetBlockSize() && data.Length > 0 && data.Length % iv.Length == 0);
        if (!hasValidLengths)
        {
            throw new CryptographicException("its encrypted part has a wrong length");
        }

        cipher.Init(forEncryption: false, isStream ? new KeyParameter(key) : new ParametersWithIV(new KeyParameter(key), iv));
        try
        {
            return FilePassphrase.UseAndWipe(new byte[data.Length], plain =>
            {
                var size = cipher.DoFinal(data, plain, 0);
                return IsSequence(plain.AsSpan(0, size)) ? plain[..size] : null;
            });
        }
        catch (Exception wrong) when (wrong is InvalidCipherTextException or AsnContentException)
        {
            return null;
        }
    }

    private static bool IsSequence(ReadOnlySpan<byte> plain) =>
        plain is [0x30, ..] && AsnDecoder.TryReadEncodedValue(plain, AsnEncodingRules.BER, out _, out _, out _, out var size) && size == plain.Length;
}
