using System.Formats.Asn1;

namespace Strongroom.KeyFiles;

/// <summary>Reads an unencrypted private key in PKCS#1 (RFC 8017), SEC1 (RFC 5915) or PKCS#8 (RFC 5958), and checks that its parts fit together.</summary>
internal static class PrivateKeyDer
{
    private const string Supported = "only RSA, EC, Ed25519 and X25519 keys can be imported from files";
    public const string PublicKeyMismatch = "its public key does not belong to its secret";

    public static FileKey Read(string label, ReadOnlyMemory<byte> der) =>
        DerFormats.Recognize(der) switch
        {
            DerFormat.Pkcs1 => ReadRsa(label, der),
            DerFormat.Sec1 => ReadEc(label, der, parameters: default),
            DerFormat.Pkcs8 => ReadPkcs8(label, DerFormats.ReadFields(der)),
            DerFormat.Dsa => throw UnsupportedAlgorithm("DSA"),
            _ => throw new CryptographicException("a private key has an unknown structure"),
        };

    public static KeyFileException UnsupportedAlgorithm(string name) => new($"its key has the algorithm {name}; {Supported}");

    private static AsnReader CreateReader(ReadOnlyMemory<byte> der) => new(der, AsnEncodingRules.BER);

    private static FileKey ReadPkcs8(string label, List<ReadOnlyMemory<byte>> fields)
    {
        var algorithm = CreateReader(fields[1]).ReadSequence();
        var key = CreateReader(fields[2]).PeekContentBytes();
        return algorithm.ReadObjectIdentifier() switch
        {
            Pkcs8.Rsa => ReadRsa(label, key),
            Pkcs8.RsaPss => ReadRsa(label, key) with { IsForPss = true },
            Pkcs8.Ec => ReadEc(label, key, algorithm.HasData ? algorithm.ReadEncodedValue() : default),
            Pkcs8.Ed25519 => ReadCurve25519(label, isEdwards: true, key, fields[^1].Span),
            Pkcs8.X25519 => ReadCurve25519(label, isEdwards: false, key, fields[^1].Span),
            var other => throw UnsupportedAlgorithm(KeyFileException.NameOf(other)),
        };
    }

    // Reads the private key. If the last PKCS#8 field is a public key, checks that the two match.
    // A public key has the tag 0x81 (RFC 8410 7). The Rust library ring writes 0xA1 around a BIT STRING instead.
    private static FileKey ReadCurve25519(string label, bool isEdwards, ReadOnlyMemory<byte> der, ReadOnlySpan<byte> lastField)
    {
        var isOctetString = der.Span is [4, ..];
        var key = FileKey.Of25519(label, isEdwards, isOctetString ? CreateReader(der).PeekContentBytes().Span : default);
        var endsWithSecretOrAttributes = lastField is [4 or 0xA0, ..];
        var hasDamagedTag = lastField is [0xA0, _, 3, ..]; // 0xA0 around a BIT STRING should be 0xA1.
        var lacksPublicKey = endsWithSecretOrAttributes && !hasDamagedTag;
        if (lacksPublicKey || lastField.EndsWith(key.PublicKey.AsSpan(^32)))
        {
            return key with { IsUnchecked = lacksPublicKey };
        }

        key.Dispose();
        throw new CryptographicException(PublicKeyMismatch);
    }

    private static FileKey ReadRsa(string label, ReadOnlyMemory<byte> der)
    {
        var fields = DerFormats.ReadFields(der);
        var hasExtraPrimes = fields.Count > 9; // A key with two primes has 9 fields.
        // The size is limited before the import, because checking the primes of a huge key would take minutes.
        if (hasExtraPrimes || fields.Exists(number => number.Length > (FileKey.MaxRsaBits / 8) + 8))
        {
            var limit = hasExtraPrimes ? "two primes" : $"{FileKey.MaxRsaBits} bits";
            throw new KeyFileException($"its RSA key has more than {limit}, which the HSM does not support");
        }

        using var key = RSA.Create();
        key.ImportRSAPrivateKey(der.Span, out _);
        return FileKey.Of(label, key);
    }

    // Parses SEC1 here, because .NET refuses compressed points, and secrets without their leading zeros.
    private static FileKey ReadEc(string label, ReadOnlyMemory<byte> der, ReadOnlyMemory<byte> parameters)
    {
        var fields = DerFormats.ReadFields(der); // version, secret, optional curve (0xA0), optional public key (0xA1)
        var (curve, size) = ReadCurve(parameters.IsEmpty ? FieldWithTag(0xA0) : parameters);

        // Expect an INTEGER of one byte, then an OCTET STRING. Otherwise damage could make other bytes pass as the secret.
        var hasValidStart = fields is [{ Span: [2, 1, _] }, { Span: [4, ..] }, ..];
        var secret = hasValidStart ? CreateReader(fields[1]).PeekContentBytes().TrimStart((byte)0) : default;

        // Refuse unknown fields. One could be the public key with a damaged tag, and only that key verifies the secret.
        bool NamesSameCurve() => ReadCurve(FieldWithTag(0xA0)).Curve.Oid.Value == curve.Oid.Value;
        var hasValidEnd = fields.Skip(2).ToArray() switch
        {
            [] or [{ Span: [0xA1, > 0, ..] }] => true,
            [{ Span: [0xA0, ..] }] or [{ Span: [0xA0, ..] }, { Span: [0xA1, > 0, ..] }] => NamesSameCurve(),
            _ => false,
        };
        if (secret.IsEmpty || secret.Length > size || !hasValidEnd)
        {
            throw new CryptographicException("its EC key has a wrong structure");
        }

        using var key = FilePassphrase.UseAndWipe(new byte[size], padded =>
        {
            secret.CopyTo(padded.AsMemory(size - secret.Length));
            return ECDsa.Create(new ECParameters { Curve = curve, D = padded });
        });
        var point = FieldWithTag(0xA1);
        byte[]? DerivedX() => key.ExportParameters(includePrivateParameters: false).Q.X;
        if (!point.IsEmpty && point.Span.IndexOf(DerivedX()) < 0) // Every encoding of a point contains its x.
        {
            throw new CryptographicException(PublicKeyMismatch);
        }

        var fileKey = FileKey.Of(label, key);
        return fileKey with { IsUnchecked = point.IsEmpty };

        ReadOnlyMemory<byte> FieldWithTag(byte tag) =>
            fields.Find(field => field.Span[0] == tag) is { IsEmpty: false } found ? CreateReader(found).PeekContentBytes() : default;
    }

    public static (ECCurve Curve, int Size) ReadCurve(ReadOnlyMemory<byte> parameters)
    {
        var isOid = parameters.Span is [6, ..]; // Otherwise the parameters list the curve's numbers.
        var oid = isOid ? CreateReader(parameters).ReadObjectIdentifier() : FileKey.Curves.Keys.FirstOrDefault(MatchesParameters);
        return oid is not null && FileKey.Curves.TryGetValue(oid, out var size)
            ? (ECCurve.CreateFromValue(oid), size)
            : throw new KeyFileException(FileKey.DescribeUnsupportedCurve(oid));

        bool MatchesParameters(string candidate)
        {
            using var sampleKey = ECDsa.Create(ECCurve.CreateFromValue(candidate));
            var curve = sampleKey.ExportExplicitParameters(includePrivateParameters: false).Curve;
            return Array.TrueForAll([curve.Prime, curve.Order, curve.G.X], number => parameters.Span.IndexOf(number) >= 0);
        }
    }
}
