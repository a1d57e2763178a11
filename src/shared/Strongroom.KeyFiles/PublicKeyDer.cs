using System.Formats.Asn1;
using Strongroom.KeyFiles.Importing;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.KeyFiles;

/// <summary>Converts a SubjectPublicKeyInfo (RFC 5280) to the attributes of PKCS#11. The key type comes first.</summary>
public static class PublicKeyDer
{
    /// <summary>Reads the only public key of a file.</summary>
    /// <param name="types">The CKK_ numbers that the caller accepts.</param>
    /// <exception cref="KeyFileException">The file does not have exactly one such key.</exception>
    public static WireAttribute[] Read(string path, byte[] file, IEnumerable<ulong> types)
    {
        List<SkippedEntry> skipped = [];
        using var contents = new KeyFileReader(_ => throw new KeyFileException("it is encrypted"), skipped.Add);
        contents.Read(path, file);
        try
        {
            var attributes = contents.PublicKeys switch
            {
                [var only] => AttributesOf(only),
                [] when contents.Keys is not [] => throw new KeyFileException("it has a private key. Write its public key with `openssl pkey -pubout`"),
                [] when contents.Certificates is not [] => throw new KeyFileException("it has a certificate. Write its key with `openssl x509 -noout -pubkey`"),
                [] => throw new KeyFileException(skipped.Find(entry => entry.IsDamaged)?.Reason ?? "it has none in PEM or DER. If it is PEM, save it as UTF-8"),
                var several => throw new KeyFileException($"it has {several.Count} public keys. Save each in its own file"),
            };
            var type = BitConverter.ToUInt64(attributes[0].Value!.Value.Span); // CKA_KEY_TYPE comes first.
            return types.Contains(type) ? attributes : throw new KeyFileException("it is another kind of key");
        }
        catch (Exception failed) when (failed is KeyFileException || KeyFileReader.IsDamage(failed))
        {
            throw new KeyFileException($"Cannot read a public key from {path}: {failed.Message}", failed);
        }
    }

    /// <summary>Converts the key to attributes in the HSM's encoding. A compressed point stays compressed.</summary>
    internal static WireAttribute[] AttributesOf(byte[] info)
    {
        var (algorithm, parameters, key) = Split(info);
        if (algorithm is Pkcs8.Rsa or Pkcs8.RsaPss)
        {
            using var rsa = RSA.Create();
            rsa.ImportRSAPublicKey(key, out _);
            var numbers = rsa.ExportParameters(includePrivateParameters: false);
            return [KeyImporter.Number(Cka.KeyType, Ckk.Rsa), new(Cka.Modulus, numbers.Modulus), new(Cka.PublicExponent, numbers.Exponent)];
        }

        var (type, oid) = algorithm switch
        {
            Pkcs8.Ec => (Ckk.Ec, PrivateKeyDer.ReadCurve(parameters).Curve.Oid.Value!),
            Pkcs8.Ed25519 => (Ckk.EcEdwards, algorithm),
            Pkcs8.X25519 => (Ckk.EcMontgomery, algorithm),
            _ => throw PrivateKeyDer.UnsupportedAlgorithm(KeyFileException.NameOf(algorithm)),
        };
        var curve = new AsnWriter(AsnEncodingRules.DER);
        var point = new AsnWriter(AsnEncodingRules.DER);
        curve.WriteObjectIdentifier(oid);
        point.WriteOctetString(key);
        return [KeyImporter.Number(Cka.KeyType, type), new(Cka.EcParams, curve.Encode()), new(Cka.EcPoint, point.Encode())];
    }

    /// <summary>Returns an EC key's x, or a Curve25519 key's point, in hex. Null for other or damaged keys.</summary>
    internal static string? CoordinateOf(byte[] info)
    {
        try
        {
            return Split(info) switch
            {
                (Pkcs8.Ec, _, [2 or 3, .. var x]) => Convert.ToHexString(x), // a compressed point
                (Pkcs8.Ec, _, [_, .. var xAndY]) => Convert.ToHexString(xAndY, 0, xAndY.Length / 2),
                (Pkcs8.Ed25519 or Pkcs8.X25519, _, var point) => Convert.ToHexString(point),
                _ => null,
            };
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    internal static byte[] FromPkcs1(ReadOnlySpan<byte> der)
    {
        using var rsa = RSA.Create();
        rsa.ImportRSAPublicKey(der, out _);
        return rsa.ExportSubjectPublicKeyInfo();
    }

    private static (string Algorithm, ReadOnlyMemory<byte> Parameters, byte[] Key) Split(byte[] info)
    {
        var fields = new AsnReader(info, AsnEncodingRules.BER).ReadSequence();
        var algorithm = fields.ReadSequence();
        return (algorithm.ReadObjectIdentifier(), algorithm.HasData ? algorithm.ReadEncodedValue() : default, fields.ReadBitString(out _));
    }
}
