using System.Formats.Asn1;
using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Security;
using static Strongroom.KeyFiles.FilePassphrase;

namespace Strongroom.KeyFiles;

/// <summary>Decrypts the schemes of PKCS#5 (RFC 8018), PKCS#12 (RFC 7292, appendix C) and Java's keystores.</summary>
internal static class PasswordEncryption
{
    private const string Rc2 = "1.2.840.113549.3.2";
    private const int IvSize = 8;

    /// <summary>Returns the plaintext, which the caller must clear. Returns null if the passphrase is wrong.</summary>
    public static byte[]? Decrypt(AsnReader algorithm, byte[] data, FilePassphrase passphrase)
    {
        return algorithm.ReadObjectIdentifier() switch
        {
            "1.2.840.113549.1.5.13" => DecryptPbes2(algorithm.ReadSequence(), data, passphrase),
            "1.2.840.113549.1.5.3" => Pbes1("MD5", new("DES", 8)),
            "1.2.840.113549.1.5.6" => Pbes1("MD5", new("RC2", 8)),
            "1.2.840.113549.1.5.10" => Pbes1("SHA1", new("DES", 8)),
            "1.2.840.113549.1.5.11" => Pbes1("SHA1", new("RC2", 8)),
            "1.2.840.113549.1.12.1.1" => Pkcs12(new("RC4", 16)),
            "1.2.840.113549.1.12.1.2" => Pkcs12(new("RC4", 5)),
            "1.2.840.113549.1.12.1.3" => Pkcs12(new("DESEDE", 24)),
            "1.2.840.113549.1.12.1.4" => Pkcs12(new("DESEDE", 16)),
            "1.2.840.113549.1.12.1.5" => Pkcs12(new("RC2", 16)),
            "1.2.840.113549.1.12.1.6" => Pkcs12(new("RC2", 5)),
            "1.3.6.1.4.1.42.2.17.1.1" => passphrase.TryText(text => JavaKeystore.Decrypt(data, text)),
            "1.3.6.1.4.1.42.2.19.1" => DecryptSalted(new("DESEDE", 24), passphrase.TryUtf8, JavaKeystore.DeriveJceksKey),
            var other => throw KeyFileException.Unsupported(KeyFileException.NameOf(other)),
        };

        byte[]? Pbes1(string hash, FileCipher cipher) =>
            DecryptSalted(cipher, passphrase.TryUtf8, (encoded, salt, iterations) =>
                KeyDerivation.Run(new Pkcs5S1ParametersGenerator(DigestUtilities.GetDigest(hash)), encoded, salt, iterations, cipher.KeySize + IvSize)
            );

        byte[]? Pkcs12(FileCipher cipher) => DecryptSalted(cipher, passphrase.TryPkcs12, (encoded, salt, iterations) =>
            {
                var generator = new Pkcs12ParametersGenerator(new Sha1Digest());
                generator.Init(encoded, salt, iterations);
                var derived = (ParametersWithIV)generator.GenerateDerivedParameters(cipher.Algorithm, 8 * cipher.KeySize, 8 * IvSize);
                return [.. ((KeyParameter)derived.Parameters).GetKey(), .. derived.GetIV()];
            });

        // The older schemes derive the key and the IV from the encoded passphrase, a salt and an iteration count.
        byte[]? DecryptSalted(FileCipher cipher, Func<Func<byte[], byte[]?>, byte[]?> tryEncodings, Func<byte[], byte[], int, byte[]> derive)
        {
            var fields = algorithm.ReadSequence();
            var salt = fields.ReadOctetString();
            var iterations = passphrase.CountIterations(fields.ReadInteger());
            byte[]? DecryptWith(byte[] keyAndIv) => cipher.Decrypt(keyAndIv.AsSpan(..^IvSize), keyAndIv.AsSpan(^IvSize), data);
            return tryEncodings(encoded => UseAndWipe(derive(encoded, salt, iterations), DecryptWith));
        }
    }

    // RFC 8018 6.2. Returns null if the passphrase is wrong.
    private static byte[]? DecryptPbes2(AsnReader fields, byte[] data, FilePassphrase passphrase)
    {
        var derivation = KeyDerivation.Read(fields.ReadSequence(), passphrase);
        var scheme = fields.ReadSequence();
        var oid = scheme.ReadObjectIdentifier();
        var cipher = oid == Rc2 ? new("RC2", derivation.KeySize ?? 16) : FileCipher.Find(oid);
        if (oid == Rc2)
        {
            scheme = scheme.ReadSequence();
            scheme.ReadInteger(); // the effective size of the key, which OpenSSL sets to its real size
        }

        var iv = scheme.ReadOctetString();
        byte[]? DecryptWith(byte[] key) => cipher.Decrypt(key, iv, data);
        return passphrase.TryUtf8(utf8 => UseAndWipe(derivation.Derive(utf8, cipher.KeySize), DecryptWith));
    }
}
