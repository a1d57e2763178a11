using System.Formats.Asn1;
using Strongroom.Pkcs11;

namespace Strongroom.KeyFiles;

/// <summary>
/// Reads private keys in the formats of OpenSSL, in PEM and DER: PKCS#8 (RFC 5958) and the older RSA PRIVATE KEY and EC PRIVATE KEY, all of
/// them also encrypted. Every key is sent to the HSM as PKCS#8. This class reads only the algorithm, so it does not need to understand
/// the rest of the key.
/// </summary>
public static class Pkcs8
{
    private const string Rsa = "1.2.840.113549.1.1.1";
    private const string Ec = "1.2.840.10045.2.1";
    internal const string Ed25519 = "1.3.101.112";
    internal const string X25519 = "1.3.101.110";
    private const int Pkcs12Version = 3;

    /// <summary>Reads the first private key of a file.</summary>
    /// <param name="path">The path of the file, for error messages.</param>
    /// <param name="password">Returns the passphrase. Called only if the key is encrypted. The result is cleared.</param>
    public static ClearKey Read(string path, byte[] file, Func<byte[]> password)
    {
        using var pem = new PemFile(file);
        byte[]? decrypted = null;
        try
        {
            var der =
                !pem.Text.Contains("-----BEGIN ", StringComparison.Ordinal) ? file
                : EncryptedPem.IsIn(pem.Text) ? decrypted = EncryptedPem.Decrypt(path, pem.Text, password)
                : FirstKey(path, pem);
            return Clear(path, FromDer(path, der, encrypted => EncryptedPkcs8.Decrypt(path, encrypted, password)));
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException or FormatException or ArgumentException)
        {
            throw new KeyFileException($"{path} contains no readable private key: {e.Message}", e);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(decrypted);
        }
    }

    /// <summary>
    /// Returns a command that converts a key that OpenSSL can read into a format that this program can import. For error messages.
    /// </summary>
    internal static string Conversion(string path) => $"Convert it with: openssl pkcs8 -topk8 -in {path} -out NEW.pem";

    /// <summary>Converts a private key to unencrypted PKCS#8, which the caller must clear. The first two fields show which format the key has.</summary>
    /// <param name="decrypt">Decrypts an EncryptedPrivateKeyInfo.</param>
    /// <exception cref="AsnContentException">The bytes are not a key.</exception>
    internal static byte[] FromDer(string path, ReadOnlyMemory<byte> der, Func<ReadOnlyMemory<byte>, byte[]> decrypt)
    {
        der = new AsnReader(der, AsnEncodingRules.BER).PeekEncodedValue();
        var fields = new AsnReader(der, AsnEncodingRules.BER).ReadSequence();
        if (fields.PeekTag().HasSameClassAndValue(Asn1Tag.Sequence))
        {
            return decrypt(der);
        }

        fields.ReadIntegerBytes();
        if (fields.PeekTag().HasSameClassAndValue(Asn1Tag.Integer))
        {
            return Encode(Rsa, [5, 0], der.Span); // RSAPrivateKey (RFC 8017, A.1.2); the parameter is NULL
        }

        if (fields.PeekTag().HasSameClassAndValue(Asn1Tag.PrimitiveOctetString))
        {
            // ECPrivateKey (RFC 5915): the curve follows the secret.
            fields.ReadEncodedValue();
            var curve = new Asn1Tag(TagClass.ContextSpecific, 0, isConstructed: true);
            return fields.HasData && fields.PeekTag() == curve
                ? Encode(Ec, fields.ReadSequence(curve).ReadEncodedValue().Span, der.Span)
                : throw new KeyFileException($"{path} contains an EC key that does not name its curve. {Conversion(path)}");
        }

        var copy = GC.AllocateUninitializedArray<byte>(der.Length, pinned: true);
        der.CopyTo(copy);
        return copy;
    }

    /// <summary>Writes a PrivateKeyInfo. The key of Ed25519 or X25519 is its raw bytes, which get a second OCTET STRING (RFC 8410, section 7).</summary>
    internal static byte[] Encode(string algorithm, ReadOnlySpan<byte> parameters, ReadOnlySpan<byte> key)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(0);
            using (writer.PushSequence())
            {
                writer.WriteObjectIdentifier(algorithm);
                if (!parameters.IsEmpty)
                {
                    writer.WriteEncodedValue(parameters);
                }
            }

            using (algorithm is Ed25519 or X25519 ? writer.PushOctetString() : default(AsnWriter.Scope?))
            {
                writer.WriteOctetString(key);
            }
        }

        var encoded = writer.Encode();
        writer.Reset(); // clears the writer's buffer
        return encoded;
    }

    /// <summary>Creates a key from unencrypted PKCS#8. The key takes ownership of the array. After a failure, the array is cleared.</summary>
    internal static ClearKey Clear(string path, byte[] pkcs8)
    {
        try
        {
            var info = new AsnReader(pkcs8, AsnEncodingRules.DER).ReadSequence();
            if (info.ReadInteger() == Pkcs12Version)
            {
                throw new KeyFileException($"{path} is a PKCS#12 file. Import it with: key import pkcs12");
            }

            var type = info.ReadSequence().ReadObjectIdentifier() switch
            {
                Rsa => Ckk.Rsa,
                Ec => Ckk.Ec,
                Ed25519 => Ckk.EcEdwards,
                X25519 => Ckk.EcMontgomery,
                var other => throw new KeyFileException($"{path} contains a key of an algorithm that this program does not import: {other}"),
            };
            return new ClearKey(Cko.PrivateKey, type, pkcs8);
        }
        catch
        {
            CryptographicOperations.ZeroMemory(pkcs8);
            throw;
        }
    }

    private static byte[] FirstKey(string path, PemFile pem) =>
        pem.Blocks.Find(block => block.Label is "PRIVATE KEY" or "ENCRYPTED PRIVATE KEY" or "RSA PRIVATE KEY" or "EC PRIVATE KEY").Der
        ?? throw new KeyFileException(
            pem.Text.Contains("-----BEGIN OPENSSH PRIVATE KEY-----", StringComparison.Ordinal)
                ? $"{path} contains a key in OpenSSH's own format. Convert a copy of it with: ssh-keygen -p -m PKCS8 -f COPY"
                : $"{path} contains no private key in PEM"
        );
}
