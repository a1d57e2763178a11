using System.Formats.Asn1;

namespace Strongroom.Hsm.Keys;

// Encodes and decodes ML-DSA and ML-KEM keys in DER: PrivateKeyInfo with a seed or an expanded key (RFC 9881 6, RFC 9935 6), and
// SubjectPublicKeyInfo. Secret bytes are always in locked memory.
internal static class PostQuantumPkcs8
{
    private const byte Sequence = 0x30;
    private const byte OctetString = 0x04;
    private const byte BitString = 0x03;
    private const byte SeedChoice = 0x80;
    private static readonly Asn1Tag SeedTag = new(TagClass.ContextSpecific, 0);
    private static readonly byte[] Version = [0x02, 0x01, 0x00];

    // Encodes PrivateKeyInfo. The secret comes last, so everything before it can be built in ordinary memory.
    public static SecretBuffer Write(PostQuantumParameterSet set, ReadOnlySpan<byte> secret)
    {
        byte[] choiceHeader = EncodeDerHeader(secret.Length == set.SeedSize ? SeedChoice : OctetString, secret.Length);
        byte[] keyHeaders = [.. EncodeDerHeader(OctetString, choiceHeader.Length + secret.Length), .. choiceHeader];
        byte[] algorithm = [.. EncodeDerHeader(Sequence, set.Oid.Length), .. set.Oid];
        int contentLength = Version.Length + algorithm.Length + keyHeaders.Length + secret.Length;
        byte[] headers = [.. EncodeDerHeader(Sequence, contentLength), .. Version, .. algorithm, .. keyHeaders];
        using var encoded = SecretBuffer.Allocate(headers.Length + secret.Length);
        headers.CopyTo(encoded.Span);
        secret.CopyTo(encoded.Span[headers.Length..]);
        return encoded.Move();
    }

    public static byte[] SubjectPublicKeyInfo(PostQuantumParameterSet set, ReadOnlySpan<byte> publicKey)
    {
        byte[] algorithm = [.. EncodeDerHeader(Sequence, set.Oid.Length), .. set.Oid];
        byte[] bits = [.. EncodeDerHeader(BitString, publicKey.Length + 1), 0]; // 0: no unused bits
        return [.. EncodeDerHeader(Sequence, algorithm.Length + bits.Length + publicKey.Length), .. algorithm, .. bits, .. publicKey];
    }

    /// <summary>Reads a PKCS#8 key, or returns null. If it has a seed and an expanded key, they must match.</summary>
    public static PostQuantumKey? Read(KeyType type, ReadOnlySpan<byte> encoded)
    {
        try
        {
            var info = ReadSequence(encoded, out var trailing);
            AsnDecoder.ReadIntegerBytes(info, AsnEncodingRules.DER, out var versionLength);
            var algorithm = ReadSequence(info[versionLength..], out var afterAlgorithm).ToArray();
            var set = PostQuantumKey.SetsOf(type).FirstOrDefault(candidate => algorithm.SequenceEqual(candidate.Oid));
            bool hasKey = TryReadOctets(afterAlgorithm, out var key, out _);
            return hasKey && set is not null && trailing.IsEmpty ? ReadChoice(set, key) : null;
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    // Reads the ASN.1 CHOICE of a private key: the seed, the expanded key, or a SEQUENCE of both. Null if invalid.
    private static PostQuantumKey? ReadChoice(PostQuantumParameterSet set, ReadOnlySpan<byte> choice)
    {
        if (choice.IsEmpty)
        {
            return null;
        }

        if (choice[0] == SeedChoice)
        {
            return TryReadOctets(choice, out var seed, out var consumed, SeedTag) && !seed.IsEmpty && consumed == choice.Length
                ? PostQuantumImport.TryCreatePrivateKey(set, seed, expanded: default)
                : null;
        }

        if (choice[0] == OctetString)
        {
            return TryReadOctets(choice, out var expanded, out var consumed) && consumed == choice.Length
                ? PostQuantumImport.TryCreatePrivateKey(set, seed: default, expanded)
                : null;
        }

        var both = ReadSequence(choice, out var rest);
        return
            rest.IsEmpty
            && TryReadOctets(both, out var seedPart, out var seedEnd)
            && TryReadOctets(both[seedEnd..], out var expandedPart, out var expandedLength)
            && seedEnd + expandedLength == both.Length
            ? PostQuantumImport.TryCreatePrivateKey(set, seedPart, expandedPart)
            : null;
    }

    private static bool TryReadOctets(ReadOnlySpan<byte> encoded, out ReadOnlySpan<byte> value, out int consumed, Asn1Tag? tag = null) =>
        AsnDecoder.TryReadPrimitiveOctetString(encoded, AsnEncodingRules.DER, out value, out consumed, tag);

    private static ReadOnlySpan<byte> ReadSequence(ReadOnlySpan<byte> encoded, out ReadOnlySpan<byte> rest)
    {
        AsnDecoder.ReadSequence(encoded, AsnEncodingRules.DER, out var offset, out var length, out var consumed);
        rest = encoded[consumed..];
        return encoded.Slice(offset, length);
    }

    private static byte[] EncodeDerHeader(byte tag, int length) =>
        length switch
        {
            < 0x80 => [tag, (byte)length],
            < 0x100 => [tag, 0x81, (byte)length],
            _ => [tag, 0x82, (byte)(length >> 8), (byte)length],
        };
}
