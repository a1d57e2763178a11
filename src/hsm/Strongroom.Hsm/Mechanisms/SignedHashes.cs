using System.Buffers.Binary;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>Recognises the hash function in the input of a signature, if the caller has computed the hash.</summary>
internal static class SignedHashes
{
    private const int PssTrailer = 0xBC;
    private const int ShortestHash = 16;
    private const int MinZeroPadding = 8;

    private static readonly DigestAlgorithm[] Approved =
    [
        DigestAlgorithm.Sha256,
        DigestAlgorithm.Sha384,
        DigestAlgorithm.Sha512,
        DigestAlgorithm.Sha224,
        DigestAlgorithm.Sha512_224,
        DigestAlgorithm.Sha512_256,
        DigestAlgorithm.Sha3_224,
        DigestAlgorithm.Sha3_256,
        DigestAlgorithm.Sha3_384,
        DigestAlgorithm.Sha3_512,
    ];

    // RFC 8017 9.2, note 1. Some programs leave out the parameter NULL.
    private static readonly (byte[] Prefix, int Size)[] DigestInfos =
    [
        .. Approved.SelectMany(hash => new[] { DigestInfoOf(hash, [0x05, 0x00]), DigestInfoOf(hash, []) }),
    ];

    public static bool IsApprovedDigestInfo(ReadOnlySpan<byte> data)
    {
        foreach ((byte[] prefix, int size) in DigestInfos)
        {
            if (data.Length == prefix.Length + size && data.StartsWith(prefix))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the input of raw RSA has the padding of PKCS#1 v1.5 or PSS, with an approved hash. Leading zeros may be missing.</summary>
    public static bool IsApprovedBlock(ReadOnlySpan<byte> data, int keyBits)
    {
        ReadOnlySpan<byte> number = data.TrimStart((byte)0);
        bool startsLikePkcs1 = number is [1, ..] && number.Length == ((keyBits + 7) / 8) - 1;
        if (startsLikePkcs1 && number[1..].TrimStart((byte)0xFF) is [0, .. var info] && IsApprovedDigestInfo(info))
        {
            return true;
        }

        // Otherwise it must be PSS, whose encoded message is one bit shorter than the modulus (RFC 8017 8.1.1).
        Span<byte> message = stackalloc byte[(keyBits + 6) / 8];
        if (number is not [.., PssTrailer] || number.Length > message.Length)
        {
            return false;
        }

        number.CopyTo(message[^number.Length..]);
        foreach (int hashSize in (ReadOnlySpan<int>)[32, 48, 64, 28]) // the sizes of the approved hashes
        {
            foreach (DigestAlgorithm mgfHash in Approved)
            {
                if (HasPssPadding(message, hashSize, mgfHash))
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>
    /// Whether the input of ECDSA is as long as the curve needs. Callers put zeros in front of a shorter hash, and a real hash begins with eight
    /// zero bytes only once in 2^64 times.
    /// </summary>
    public static bool IsAsStrongAsCurve(ReadOnlySpan<byte> data, int keyBits)
    {
        int needed = Math.Min(keyBits, 512) / 8;
        int significant = data.TrimStart((byte)0).Length;
        bool isPaddedShortHash = significant >= ShortestHash && significant <= needed - MinZeroPadding;
        return data.Length >= needed && !isPaddedShortHash;
    }

    private static (byte[] Prefix, int Size) DigestInfoOf(DigestAlgorithm hash, byte[] parameter)
    {
        byte[] algorithm = [0x30, (byte)(hash.Oid.Length + parameter.Length), .. hash.Oid, .. parameter];
        byte[] prefix = [0x30, (byte)(algorithm.Length + 2 + hash.Size), .. algorithm, 0x04, (byte)hash.Size];
        return (prefix, hash.Size);
    }

    // Whether a message looks like EMSA-PSS (RFC 8017 9.1.1). Its data block begins with zeros, so the message must
    // begin with the MGF1 mask of its hash. A salt is at most as long as the hash (FIPS 186-5, 5.4).
    private static bool HasPssPadding(ReadOnlySpan<byte> message, int hashSize, DigestAlgorithm mgfHash)
    {
        int leadingZeros = message.Length - (2 * hashSize) - 2;
        if (leadingZeros < mgfHash.Size)
        {
            return false;
        }

        Span<byte> seed = stackalloc byte[hashSize + sizeof(int)];
        Span<byte> block = stackalloc byte[mgfHash.Size];
        message[^(hashSize + 1)..^1].CopyTo(seed);
        for (int offset = 0; offset < leadingZeros; offset += mgfHash.Size)
        {
            BinaryPrimitives.WriteInt32BigEndian(seed[hashSize..], offset / mgfHash.Size);
            Digest.Compute(mgfHash, seed, block);

            // The first byte is left out, because its leading bits are cleared.
            int from = offset == 0 ? 1 : 0;
            int to = Math.Min(mgfHash.Size, leadingZeros - offset);
            if (!block[from..to].SequenceEqual(message[(offset + from)..(offset + to)]))
            {
                return false;
            }
        }

        return true;
    }
}
