using System.Buffers.Binary;

namespace Strongroom.Hsm.Keys;

/// <summary>
/// The encoding of a key before it is encrypted: format 1; class; key type (16 bits); curve or parameter set (0: none); number of parts;
/// length of each part (16 bits each); the parts.
/// All numbers are little-endian, as libcrypto needs them. So opening a private key needs no copies and no DER parser, which takes tens of
/// microseconds instead of hundreds.
/// </summary>
public static class KeyEncoding
{
    private const byte Format = 1;
    private const int HeaderSize = 6;
    private const int MaxParts = 8;

    /// <summary>
    /// Opens a key from the result of <see cref="KeyMaterial.Encode"/>. The encoding was authenticated when it was decrypted, so a
    /// malformed one is a bug, not bad input.
    /// </summary>
    /// <exception cref="CryptoException">The encoding is malformed.</exception>
    public static KeyMaterial Open(ReadOnlySpan<byte> encoded)
    {
        if (encoded.Length < HeaderSize || encoded[0] != Format || encoded[5] > MaxParts) // byte 5 counts the parts
        {
            throw Malformed();
        }

        var objectClass = (ObjectClass)encoded[1];
        var type = (KeyType)BinaryPrimitives.ReadUInt16LittleEndian(encoded[2..]);
        var parts = new Parts(encoded);
        byte number = encoded[4]; // of the curve or the parameter set
        return (objectClass, type, parts.Count) switch
        {
            (ObjectClass.SecretKey, _, 1) => new SecretKey(type, SecretBuffer.CopyOf(parts[0])),
            (ObjectClass.PublicKey, KeyType.Rsa, 2) => new RsaKey(objectClass, EvpKey.OpenRsaPublic(parts[0], parts[1])),
            (ObjectClass.PrivateKey, KeyType.Rsa, 8) => new RsaKey(
                objectClass,
                EvpKey.OpenRsaPrivate(parts[0], parts[1], parts[2], parts[3], parts[4], parts[5], parts[6], parts[7])
            ),
            (ObjectClass.PublicKey, KeyType.Ec, 1) => new EcKey(objectClass, EvpKey.OpenEcPublic(CurveOf(number), parts[0])),
            (ObjectClass.PrivateKey, KeyType.Ec, 2) => new EcKey(objectClass, EvpKey.OpenEcPrivate(CurveOf(number), parts[0], parts[1])),
            (ObjectClass.PublicKey, KeyType.EcEdwards or KeyType.EcMontgomery, 1) => new RawKey(
                objectClass,
                EvpKey.OpenRawPublic(RawCurveOf(type, number), parts[0])
            ),
            (ObjectClass.PrivateKey, KeyType.EcEdwards or KeyType.EcMontgomery, 1) => new RawKey(
                objectClass,
                EvpKey.OpenRawPrivate(RawCurveOf(type, number), parts[0])
            ),
            (ObjectClass.PublicKey, KeyType.MlDsa or KeyType.MlKem, 1) => new PostQuantumKey(
                objectClass,
                ParameterSetOf(type, number),
                parts[0].ToArray(),
                secret: null
            ),
            (ObjectClass.PrivateKey, KeyType.MlDsa or KeyType.MlKem, 2) => new PostQuantumKey(
                objectClass,
                ParameterSetOf(type, number),
                parts[1].ToArray(),
                SecretBuffer.CopyOf(parts[0])
            ),
            _ => throw Malformed(),
        };
    }

    // Header: format, class, key type (2 bytes), curve, number of parts. Then 2 bytes of length for each part.
    internal static SecretBuffer Write(ObjectClass objectClass, KeyType type, byte curve, params ReadOnlySpan<SecretBuffer> parts)
    {
        var size = HeaderSize + 2 * parts.Length;
        foreach (var part in parts)
        {
            size += part.Length;
        }

        using var buffer = SecretBuffer.Allocate(size);
        var output = buffer.Span;
        output[0] = Format;
        output[1] = (byte)objectClass;
        BinaryPrimitives.WriteUInt16LittleEndian(output[2..], checked((ushort)type));
        output[4] = curve;
        output[5] = (byte)parts.Length;
        var offset = HeaderSize + 2 * parts.Length;
        for (var index = 0; index < parts.Length; index++)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(output[(HeaderSize + 2 * index)..], checked((ushort)parts[index].Length));
            parts[index].Span.CopyTo(output[offset..]);
            offset += parts[index].Length;
        }

        return buffer.Move();
    }

    private static RawCurve RawCurveOf(KeyType type, byte number)
    {
        var curve = type == KeyType.EcEdwards ? RawCurve.Ed25519 : RawCurve.X25519;
        return number == curve.Number ? curve : throw Malformed();
    }

    private static PostQuantumParameterSet ParameterSetOf(KeyType type, byte number) => PostQuantumKey.FindSet(type, number) ?? throw Malformed();

    private static EcCurve CurveOf(byte number) => EcCurve.FromNumber(number) ?? throw Malformed();

    private static CryptoException Malformed() => new("The stored form of a key is malformed.");

    // Returns the parts of an encoding as slices. All lengths are checked first.
    private readonly ref struct Parts
    {
        private readonly ReadOnlySpan<byte> _encoded;

        public Parts(ReadOnlySpan<byte> encoded)
        {
            _encoded = encoded;
            Count = encoded[5];
            if (encoded.Length < HeaderSize + 2 * Count || Start(Count) != encoded.Length)
            {
                throw Malformed();
            }
        }

        public int Count { get; }

        public ReadOnlySpan<byte> this[int index] => _encoded.Slice(Start(index), Length(index));

        private int Length(int index) => BinaryPrimitives.ReadUInt16LittleEndian(_encoded[(HeaderSize + 2 * index)..]);

        private int Start(int index)
        {
            var start = HeaderSize + 2 * Count;
            for (var before = 0; before < index; before++)
            {
                start += Length(before);
            }

            return start;
        }
    }
}
