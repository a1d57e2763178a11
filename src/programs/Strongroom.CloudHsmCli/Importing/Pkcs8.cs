using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;
using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Shell;
using Strongroom.Files;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>
/// Reads private keys in the formats of OpenSSL, in PEM and DER: PKCS#8 (RFC 5958) and the older RSA PRIVATE KEY and EC PRIVATE KEY, all of
/// them also encrypted. Every key is sent to the HSM as PKCS#8. This program reads only the algorithm, so it does not need to understand
/// the rest of the key.
/// </summary>
internal static class Pkcs8
{
    private const string Rsa = "1.2.840.113549.1.1.1";
    private const string Ec = "1.2.840.10045.2.1";
    private const string Ed25519 = "1.3.101.112";
    private const string X25519 = "1.3.101.110";
    private const int Pkcs12Version = 3;

    /// <summary>Reads a file.</summary>
    /// <param name="path">The path of the file, for error messages.</param>
    /// <param name="file">The content of the file.</param>
    /// <param name="password">Returns the passphrase. Called only if the key is encrypted. The result is cleared.</param>
    public static ClearKey Read(string path, byte[] file, Func<byte[]> password)
    {
        var text = SavedText.ToUtf8(file);
        try
        {
            return text.AsSpan().IndexOf("-----BEGIN "u8) >= 0 ? ReadPem(path, text, password) : ReadDer(path, file, password);
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException or FormatException or ArgumentException)
        {
            throw new CommandRefusedException($"{path} contains no readable private key: {e.Message}", e);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(text);
        }
    }

    /// <summary>
    /// Returns a command that converts a key that OpenSSL can read into a format that this program can import. For error messages.
    /// </summary>
    public static string Conversion(string path) => $"Convert it with: openssl pkcs8 -topk8 -in {path} -out NEW.pem";

    /// <summary>Creates a key from unencrypted PKCS#8. The key takes ownership of the array.</summary>
    public static ClearKey Clear(string path, byte[] pkcs8)
    {
        var info = new AsnReader(pkcs8, AsnEncodingRules.DER).ReadSequence();
        if (info.ReadInteger() == Pkcs12Version)
        {
            throw new CommandRefusedException($"{path} is a PKCS#12 file. Import it with: key import pkcs12");
        }

        var algorithm = info.ReadSequence().ReadObjectIdentifier();
        return new ClearKey(
            KeyClass.Private,
            algorithm switch
            {
                Rsa => KeyKind.Rsa.Number,
                Ec => KeyKind.Ec.Number,
                Ed25519 => KeyKind.Edwards,
                X25519 => Ckk.EcMontgomery,
                _ => throw new CommandRefusedException($"{path} contains a key of an algorithm that this program does not import: {algorithm}"),
            },
            pkcs8
        );
    }

    private static ClearKey ReadPem(string path, byte[] file, Func<byte[]> password)
    {
        Span<char> text = GC.AllocateUninitializedArray<char>(file.Length, pinned: true);
        try
        {
            ReadOnlySpan<char> all = text[..Encoding.UTF8.GetChars(file, text)];
            if (EncryptedPem.IsIn(all))
            {
                return FromDer(path, EncryptedPem.Decrypt(path, all, password), password);
            }

            for (var rest = all; PemEncoding.TryFind(rest, out var fields); rest = rest[fields.Location.End..])
            {
                if (rest[fields.Label] is "PRIVATE KEY" or "ENCRYPTED PRIVATE KEY" or "RSA PRIVATE KEY" or "EC PRIVATE KEY")
                {
                    var der = GC.AllocateUninitializedArray<byte>(fields.DecodedDataLength, pinned: true);
                    Convert.TryFromBase64Chars(rest[fields.Base64Data], der, out _);
                    return FromDer(path, der, password);
                }
            }

            throw new CommandRefusedException(
                all.Contains("-----BEGIN OPENSSH PRIVATE KEY-----", StringComparison.Ordinal)
                    ? $"{path} contains a key in OpenSSH's own format. Convert a copy of it with: ssh-keygen -p -m PKCS8 -f COPY"
                    : $"{path} contains no private key in PEM"
            );
        }
        finally
        {
            text.Clear();
        }
    }

    private static ClearKey ReadDer(string path, byte[] file, Func<byte[]> password)
    {
        var copy = GC.AllocateUninitializedArray<byte>(file.Length, pinned: true);
        file.CopyTo(copy, 0);
        return FromDer(path, copy, password);
    }

    // The four formats differ in their first two fields. Either the key takes ownership of the array, or the array is cleared here.
    private static ClearKey FromDer(string path, byte[] der, Func<byte[]> password)
    {
        var isKept = false;
        try
        {
            var sequence = new AsnReader(der, AsnEncodingRules.BER).ReadSequence();
            if (sequence.PeekTag().HasSameClassAndValue(Asn1Tag.Sequence))
            {
                return Clear(path, EncryptedPkcs8.Decrypt(path, der, password));
            }

            sequence.ReadIntegerBytes();
            var second = sequence.PeekTag();
            if (second.HasSameClassAndValue(Asn1Tag.Integer))
            {
                return Clear(path, OlderForm.OfRsa(der));
            }

            if (second.HasSameClassAndValue(Asn1Tag.PrimitiveOctetString))
            {
                return Clear(path, OlderForm.OfEc(path, der));
            }

            var key = Clear(path, der);
            isKept = true;
            return key;
        }
        finally
        {
            if (!isKept)
            {
                CryptographicOperations.ZeroMemory(der);
            }
        }
    }
}
