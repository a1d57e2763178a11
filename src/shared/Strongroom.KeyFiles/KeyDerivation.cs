using System.Formats.Asn1;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Security;

namespace Strongroom.KeyFiles;

/// <summary>PBKDF2 (RFC 8018, A.2) or scrypt (RFC 7914, section 7), with the parameters of a file.</summary>
/// <param name="Derive">Takes the passphrase and the size of the key.</param>
/// <param name="KeySize">Null if the file does not state it.</param>
internal sealed record KeyDerivation(Func<byte[], int, byte[]> Derive, int? KeySize)
{
    private const string Pbkdf2 = "1.2.840.113549.1.5.12";
    private const string Scrypt = "1.3.6.1.4.1.11591.4.11";
    private const int MaxKeySize = 64;

    public static KeyDerivation Read(AsnReader algorithm, FilePassphrase limits)
    {
        var oid = algorithm.ReadObjectIdentifier();
        var fields = oid is Pbkdf2 or Scrypt ? algorithm.ReadSequence() : throw KeyFileException.Unsupported(KeyFileException.NameOf(oid));
        var salt = fields.ReadOctetString();
        var cost = limits.CountIterations(fields.ReadInteger());
        if (oid == Scrypt)
        {
            // Limiting the product of the three also limits memory: scrypt needs about 128 bytes times it, at most.
            var blocks = limits.CountIterations(fields.ReadInteger());
            var lanes = limits.CountIterations(fields.ReadInteger());
            limits.CountIterations((System.Numerics.BigInteger)cost * blocks * lanes);
            return new((passphrase, size) => SCrypt.Generate(passphrase, salt, cost, blocks, lanes, size), ReadKeySize(fields));
        }

        var keySize = ReadKeySize(fields);
        var hash = fields.HasData ? ReadHashName(fields.ReadSequence()) : "SHA1";

        // .NET's PBKDF2 lacks MD5 and SHA-224, so BouncyCastle computes those.
        return hash is "SHA1" or "SHA256" or "SHA384" or "SHA512"
            ? new((passphrase, size) => Rfc2898DeriveBytes.Pbkdf2(passphrase, salt, cost, new(hash), size), keySize)
            : new((passphrase, size) => Run(new Pkcs5S2ParametersGenerator(DigestUtilities.GetDigest(hash)), passphrase, salt, cost, size), keySize);
    }

    /// <summary>Reads the identifier of a hash or of an HMAC.</summary>
    public static string ReadHashName(AsnReader algorithm) =>
        algorithm.ReadObjectIdentifier() switch
        {
            "1.2.840.113549.2.5" or "1.2.840.113549.2.6" => "MD5",
            "1.3.14.3.2.26" or "1.2.840.113549.2.7" => "SHA1",
            "2.16.840.1.101.3.4.2.4" or "1.2.840.113549.2.8" => "SHA224",
            "2.16.840.1.101.3.4.2.1" or "1.2.840.113549.2.9" => "SHA256",
            "2.16.840.1.101.3.4.2.2" or "1.2.840.113549.2.10" => "SHA384",
            "2.16.840.1.101.3.4.2.3" or "1.2.840.113549.2.11" => "SHA512",
            var other => throw KeyFileException.Unsupported(KeyFileException.NameOf(other)),
        };

    public static byte[] Run(PbeParametersGenerator generator, byte[] passphrase, byte[] salt, int iterations, int size)
    {
        generator.Init(passphrase, salt, iterations);
        return ((KeyParameter)generator.GenerateDerivedMacParameters(8 * size)).GetKey();
    }

    private static int? ReadKeySize(AsnReader fields)
    {
        if (!fields.HasData || fields.PeekTag() != Asn1Tag.Integer)
        {
            return null;
        }

        var isPossible = fields.TryReadInt32(out var size) && size is > 0 and <= MaxKeySize;
        return isPossible ? size : throw new CryptographicException("it states an impossible key size");
    }
}
